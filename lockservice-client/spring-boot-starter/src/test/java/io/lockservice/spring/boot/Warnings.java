package io.lockservice.spring.boot;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;

/** Collects the warnings of one class until it is closed. */
final class Warnings extends Handler implements AutoCloseable {
    private final List<String> all = new CopyOnWriteArrayList<>();
    private final Logger log;
    private final Level level;

    Warnings(Class<?> source) {
        this(source, Level.WARNING);
    }

    /** Collects the entries of another level. */
    Warnings(Class<?> source, Level level) {
        this.level = level;
        log = Logger.getLogger(source.getName());
        log.addHandler(this);
    }

    String text() {
        return String.join("", all);
    }

    @Override
    public void publish(LogRecord entry) {
        if (entry.getLevel().equals(level)) {
            all.add(new SimpleFormatter().format(entry));
        }
    }

    @Override
    public void flush() {}

    @Override
    public void close() {
        log.removeHandler(this);
    }
}
