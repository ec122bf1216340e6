package io.lockservice.server.logging;

import io.lockservice.text.ControlCharacters;
import java.util.logging.Formatter;
import java.util.logging.Handler;
import java.util.logging.LogRecord;

/** Escapes the control characters of a record before another formatter gets it, because messages quote what clients sent. */
final class PlainText extends Formatter {
    private final Formatter layout;

    PlainText(Formatter layout) {
        this.layout = layout;
    }

    /** Formats a copy, because other handlers get the same record. */
    @Override
    public String format(LogRecord record) {
        LogRecord plain =
                new LogRecord(record.getLevel(), ControlCharacters.escaped(String.valueOf(formatMessage(record))));
        plain.setInstant(record.getInstant());
        plain.setLoggerName(record.getLoggerName());
        plain.setSequenceNumber(record.getSequenceNumber());
        plain.setLongThreadID(record.getLongThreadID());
        plain.setSourceClassName(record.getSourceClassName());
        plain.setSourceMethodName(record.getSourceMethodName());
        if (record.getThrown() != null) {
            plain.setThrown(ControlCharacters.escaped(record.getThrown()));
        }
        return layout.format(plain);
    }

    @Override
    public String getHead(Handler handler) {
        return layout.getHead(handler);
    }

    @Override
    public String getTail(Handler handler) {
        return layout.getTail(handler);
    }
}
