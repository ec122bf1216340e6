package io.lockservice.server.http.resource.job;

import io.lockservice.api.Answer;
import io.lockservice.api.JobFile;
import io.lockservice.api.Name;
import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.ProblemException;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.replica.Input;
import io.lockservice.server.driver.ReplicaView;
import io.lockservice.server.http.exchange.EventSource;
import io.lockservice.server.http.exchange.Exchange;
import io.lockservice.server.http.json.JsonText;
import io.lockservice.server.http.request.Cursor;
import io.lockservice.server.http.request.Query;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/** Shows the records of jobs. It reads them from this replica's state, where each record and its lock belong to the same revision. */
public record JobsResource(String cell, ReplicaView replica) {
    private static final Problem BEHIND = new Problem(
            ProblemCode.OVERLOADED,
            "this replica did not catch up with the cell in time; ask another replica, or try again later");

    private record Shown(Name name, Job job) {}

    /** Replies with one job. */
    public void show(Exchange exchange) {
        long maxStaleMs = exchange.query().finishWithMaxStaleMs();
        Name name = exchange.name();
        exchange.useFilesView();
        whenCurrent(exchange, new Request.GetStat(name, false), maxStaleMs, answer -> {
            Shown shown = replica.jobs(name, null)
                    .findFirst()
                    .filter(file -> file.name().equals(name))
                    .map(JobsResource::read)
                    .orElseThrow(() -> new ProblemException(JobUpdate.notAJob(name)));
            exchange.sendJson(200, answer, json -> write(json, shown, System.currentTimeMillis()));
        });
    }

    /** Replies with a page of the jobs that the caller may read. A page of overdue jobs can be empty although it is not the last. */
    public void list(Exchange exchange) {
        Query query = exchange.query();
        String prefix = query.text("prefix");
        Name top = prefix == null ? Name.root(cell) : exchange.name(prefix);
        boolean onlyOverdue = query.flag("overdue");
        int limit = query.limit();
        Name after = Cursor.name(query.after(), cell);
        long maxStaleMs = query.finishWithMaxStaleMs();
        whenCurrent(exchange, new Request.GetCell(), maxStaleMs, answer -> {
            List<JobFile> files = replica.jobs(top, after)
                    .filter(file ->
                            replica.mayRead(file.name(), exchange.caller().principal()))
                    .limit(limit + 1L)
                    .toList();
            long nowMs = System.currentTimeMillis();
            List<Shown> page = files.stream()
                    .limit(limit)
                    .map(JobsResource::read)
                    .filter(shown ->
                            shown != null && (!onlyOverdue || shown.job().overdueForMs(nowMs) > 0))
                    .toList();
            exchange.sendJson(200, answer, json -> {
                JsonText.objects(json, "jobs", page, (each, shown) -> write(each, shown, nowMs));
                Cursor.next(
                        json, files.size() > limit ? files.get(limit - 1).name().path() : null);
            });
        });
    }

    /** Sends a read, and continues once this replica's state is as new as its answer. */
    private void whenCurrent(Exchange exchange, Request.Read read, long maxStaleMs, Consumer<Answer> next) {
        long here = maxStaleMs == Input.Called.LINEARIZABLE ? Input.Called.LINEARIZABLE_HERE : maxStaleMs;
        exchange.read(read, here, Reply.class, (answer, _) -> {
            EventSource source = exchange.events();
            Runnable cancelTimer = source.after(source.timeoutMs(), () -> exchange.fail(BEHIND));
            Runnable proceed = () -> {
                cancelTimer.run();
                if (!exchange.isOver()) {
                    next.accept(answer);
                }
            };
            Runnable cancelWait = replica.whenApplied(answer.revision(), () -> exchange.onEventLoop(proceed));
            // Usually the reply has already been sent.
            if (!exchange.isOver()) {
                source.whenGone(cancelWait);
            }
        });
    }

    private static @Nullable Shown read(JobFile file) {
        Job job = JobFormat.read(file.content());
        return job == null ? null : new Shown(file.name(), job.heldBy(file.token()));
    }

    private static void write(JsonGenerator json, Shown shown, long nowMs) {
        Job job = shown.job();
        json.writeStringProperty("name", shown.name().path());
        json.writeNumberProperty("tick", job.tick());
        json.writeStringProperty("status", job.status().label());
        json.writeNumberProperty("attempts", job.attempts());
        json.writeNumberProperty("maxAttempts", job.limits().maxAttempts());
        JsonText.known(
                json, "everyMs", job.limits().everyMs() == 0 ? -1 : job.limits().everyMs());
        json.writeBooleanProperty("overdue", job.overdueForMs(nowMs) > 0);
        JsonText.time(json, "overdueAt", job.overdueAtMs());
        write(json, "running", job.running());
        write(json, "lastSuccess", job.lastSuccess());
        write(json, "lastFailure", job.lastFailure());
    }

    private static void write(JsonGenerator json, String field, @Nullable Run run) {
        if (run != null) {
            json.writeObjectPropertyStart(field);
            json.writeNumberProperty("tick", run.tick());
            json.writeNumberProperty("attempt", run.attempt());
            json.writeNumberProperty("token", run.token());
            json.writeStringProperty("host", run.host());
            JsonText.time(json, "startedAt", run.startedMs());
            JsonText.known(json, "durationMs", run.durationMs());
            json.writeStringProperty("message", run.message());
            json.writeEndObject();
        }
    }
}
