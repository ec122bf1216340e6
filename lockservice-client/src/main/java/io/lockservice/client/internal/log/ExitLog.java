package io.lockservice.client.internal.log;

import java.util.ArrayList;
import java.util.List;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogManager;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a logger of the JDK working while the JVM exits. The JDK removes all handlers in a shutdown hook, just when a leader hands over.
 * So this remembers them. The console and bridges to other libraries still work then; a handler that is closed ignores the line. Thread-safe.
 */
final class ExitLog {
    private static final Thread NO_HOOK = new Thread(null, () -> {}, "never started", 0, false);

    private final Logger logger;
    private volatile Route route = new Route(Level.OFF, List.of());

    private record Route(Level least, List<Handler> handlers) {}

    ExitLog(String name) {
        this.logger = Logger.getLogger(name);
    }

    /** Writes the line if the JVM is exiting. Returns false if the caller must log it as usual. */
    boolean takes(System.Logger.Level level, String message, @Nullable Throwable failure) {
        // The route is read first, because the exit may begin in between.
        Route current = currentRoute();
        // Other managers, such as that of Quarkus, keep their handlers.
        if (!isExiting() || LogManager.getLogManager().getClass() != LogManager.class) {
            route = current;
            return false;
        }
        if (route.handlers().isEmpty()) {
            return false;
        }
        LogRecord line = new LogRecord(Level.parse(Integer.toString(level.getSeverity())), message);
        line.setLoggerName(logger.getName());
        line.setSourceClassName(null);
        line.setThrown(failure);
        if (level.getSeverity() >= route.least().intValue()
                && (logger.getFilter() == null || logger.getFilter().isLoggable(line))) {
            route.handlers().forEach(handler -> handler.publish(line));
        }
        return true;
    }

    private Route currentRoute() {
        Level least = null;
        for (Logger each = logger; each != null && least == null; each = each.getParent()) {
            least = each.getLevel();
        }
        List<Handler> handlers = new ArrayList<>();
        for (Logger each = logger; each != null; each = each.getUseParentHandlers() ? each.getParent() : null) {
            handlers.addAll(List.of(each.getHandlers()));
        }
        return new Route(least == null ? Level.INFO : least, handlers);
    }

    private static boolean isExiting() {
        try {
            return Runtime.getRuntime().removeShutdownHook(NO_HOOK);
        } catch (IllegalStateException exiting) {
            return true;
        }
    }
}
