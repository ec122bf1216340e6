package io.lockservice.server.http.resource.job;

import io.lockservice.api.Content;
import io.lockservice.api.JobFile;
import io.lockservice.api.ProblemException;
import io.lockservice.server.http.json.JsonFields;
import io.lockservice.server.http.json.JsonText;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/** Converts a {@link Job} to and from the content of its file. Unknown fields are ignored, so that a later version can add some. */
final class JobFormat {
    static final int MAX_MESSAGE_CHARS = 256;

    private static final int VERSION = 1;
    private static final int MAX_DIGITS = 19;

    private JobFormat() {}

    static Content write(Job job) {
        return new Content(JsonText.object(json -> {
                    json.writeNumberProperty(JobFile.FORMAT_FIELD, VERSION);
                    json.writeNumberProperty("tick", job.tick());
                    json.writeNumberProperty("timeMs", job.timeMs());
                    json.writeNumberProperty("attempts", job.attempts());
                    json.writeNumberProperty("everyMs", job.limits().everyMs());
                    json.writeNumberProperty("maxAttempts", job.limits().maxAttempts());
                    json.writeNumberProperty("overdueMs", job.limits().overdueMs());
                    json.writeNumberProperty("overdueAtMs", job.overdueAtMs());
                    write(json, "running", job.running());
                    write(json, "lastSuccess", job.lastSuccess());
                    write(json, "lastFailure", job.lastFailure());
                    JsonText.texts(
                            json,
                            "completed",
                            job.completed().stream().map(String::valueOf).toList());
                })
                .getBytes());
    }

    private static void write(JsonGenerator json, String field, @Nullable Run run) {
        if (run != null) {
            json.writeObjectPropertyStart(field);
            json.writeNumberProperty("tick", run.tick());
            json.writeNumberProperty("attempt", run.attempt());
            json.writeNumberProperty("token", run.token());
            json.writeStringProperty("host", run.host());
            json.writeNumberProperty("startedMs", run.startedMs());
            json.writeNumberProperty("durationMs", run.durationMs());
            json.writeStringProperty("message", run.message());
            json.writeEndObject();
        }
    }

    /** Returns null if the content is not a valid record. A client can write anything into the file. */
    static @Nullable Job read(Content content) {
        try {
            return JobFile.isRecord(content) ? job(JsonFields.parse(content.bytes())) : null;
        } catch (ProblemException | NumberFormatException invalid) {
            return null;
        }
    }

    private static Job job(JsonFields fields) {
        var _ = fields.number(JobFile.FORMAT_FIELD, VERSION, VERSION, VERSION);
        List<Long> completed = fields.textList("completed", Job.KEPT_TICKS, MAX_DIGITS).stream()
                .map(Long::valueOf)
                .toList();
        return new Job(
                number(fields, "tick"),
                number(fields, "timeMs"),
                count(fields, "attempts"),
                new Job.Limits(number(fields, "everyMs"), count(fields, "maxAttempts"), number(fields, "overdueMs")),
                number(fields, "overdueAtMs"),
                run(fields.object("running")),
                run(fields.object("lastSuccess")),
                run(fields.object("lastFailure")),
                completed);
    }

    private static @Nullable Run run(@Nullable JsonFields fields) {
        return fields == null
                ? null
                : new Run(
                        number(fields, "tick"),
                        count(fields, "attempt"),
                        fields.number("token", 0, 0, Long.MAX_VALUE),
                        fields.requiredText("host", MAX_MESSAGE_CHARS),
                        number(fields, "startedMs"),
                        fields.number("durationMs", -1, -1, Start.MAX_NUMBER),
                        fields.requiredText("message", MAX_MESSAGE_CHARS));
    }

    private static long number(JsonFields fields, String name) {
        return fields.number(name, 0, 0, Start.MAX_NUMBER);
    }

    private static int count(JsonFields fields, String name) {
        return (int) fields.number(name, 0, 0, Start.MAX_ATTEMPTS);
    }
}
