package io.lockservice.client.internal.log;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.logging.ConsoleHandler;
import java.util.logging.FileHandler;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogManager;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a {@code java.util.logging} logger working while the JVM exits. The JDK removes all handlers in a shutdown
 * hook, at the same time as a leader hands over, so this class remembers the handlers. The console and bridges to other
 * logging libraries still work during the exit. The JDK closes its log files, however, so a message goes to standard
 * error if the logger has only file handlers. This class is thread-safe.
 */
final class ExitLog {
    private static final String CLIENT = "io.lockservice";

    /** The remembered level and handlers of each logger, by the logger's name. */
    private static final Map<String, Route> ROUTES = new ConcurrentHashMap<>();

    private final Logger logger;

    private record Route(Level minLevel, List<Handler> handlers) {}

    ExitLog(String name) {
        this.logger = Logger.getLogger(name);
    }

    /** Remembers the handlers of all the client's loggers, because some loggers write their first line during the exit. */
    static void rememberAll() {
        remember(Logger.getLogger(CLIENT));
        Collections.list(LogManager.getLogManager().getLoggerNames()).stream()
                .filter(name -> name.startsWith(CLIENT + "."))
                .forEach(name -> remember(Logger.getLogger(name)));
    }

    /** Remembers the handlers of a logger. Returns false if the JDK may already have removed them. */
    private static boolean remember(Logger logger) {
        // Read the handlers before checking for the exit, because the exit may start between the two steps.
        Route current = routeOf(logger);
        // Other log managers, such as that of Quarkus, keep their handlers during the exit.
        if (JvmExit.hasBegun() && LogManager.getLogManager().getClass() == LogManager.class) {
            return false;
        }
        ROUTES.put(logger.getName(), current);
        return true;
    }

    /** Writes the line if the JVM is exiting. Returns false if the caller must log it as usual. */
    boolean logIfExiting(System.Logger.Level level, String message, @Nullable Throwable failure) {
        if (remember(logger)) {
            return false;
        }
        Route route = null;
        for (String name = logger.getName();
                route == null && !name.isEmpty();
                name = name.replaceFirst("\\.?[^.]*$", "")) {
            route = ROUTES.get(name);
        }
        if (route == null || route.handlers().isEmpty()) {
            return false;
        }
        LogRecord line = new LogRecord(Level.parse(Integer.toString(level.getSeverity())), message);
        line.setLoggerName(logger.getName());
        line.setSourceClassName(null);
        line.setThrown(failure);
        if (level.getSeverity() >= route.minLevel().intValue()
                && (logger.getFilter() == null || logger.getFilter().isLoggable(line))) {
            boolean areAllClosed = route.handlers().stream().allMatch(FileHandler.class::isInstance);
            (areAllClosed ? List.of(new ConsoleHandler()) : route.handlers()).forEach(handler -> handler.publish(line));
        }
        return true;
    }

    private static Route routeOf(Logger logger) {
        Level minLevel = null;
        for (Logger each = logger; each != null && minLevel == null; each = each.getParent()) {
            minLevel = each.getLevel();
        }
        List<Handler> handlers = new ArrayList<>();
        for (Logger each = logger; each != null; each = each.getUseParentHandlers() ? each.getParent() : null) {
            handlers.addAll(List.of(each.getHandlers()));
        }
        return new Route(minLevel == null ? Level.INFO : minLevel, handlers);
    }
}
