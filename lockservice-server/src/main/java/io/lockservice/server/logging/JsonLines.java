package io.lockservice.server.logging;

import io.lockservice.text.ControlCharacters;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.logging.Formatter;
import java.util.logging.LogRecord;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/** Writes each log record as a JSON object on one line, even if it has a stack trace. Times are in UTC. */
public final class JsonLines extends Formatter {
    private static final JsonFactory FACTORY =
            JsonFactory.builderWithJackson2Defaults().build();
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSX").withZone(ZoneOffset.UTC);

    @Override
    public String format(LogRecord record) {
        StringWriter line = new StringWriter();
        try (JsonGenerator json = FACTORY.createGenerator(ObjectWriteContext.empty(), line)) {
            json.writeStartObject();
            json.writeStringProperty("time", TIME.format(record.getInstant()));
            json.writeStringProperty("level", record.getLevel().getName());
            json.writeStringProperty("logger", record.getLoggerName());
            json.writeStringProperty("message", formatMessage(record));
            if (record.getThrown() != null) {
                json.writeStringProperty("error", trace(record.getThrown()));
            }
            json.writeEndObject();
        }
        // Jackson escapes only what JSON demands.
        return ControlCharacters.escaped(line.toString()) + "\n";
    }

    private static String trace(Throwable thrown) {
        StringWriter text = new StringWriter();
        ControlCharacters.escaped(thrown).printStackTrace(new PrintWriter(text));
        return text.toString();
    }
}
