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
 * Keeps a logger of the JDK working while the JVM exits. The JDK removes all handlers in a shutdown hook, just when a leader hands over.
 * So this remembers them. The console and bridges to other libraries still work then. The JDK closes its log files, so without
 * another handler the line goes to standard error. Thread-safe.
 */
final class ExitLog {
    private static final Thread NO_HOOK = new Thread(null, () -> {}, "never started", 0, false);

    private static final String CLIENT = "io.lockservice";

    /** By the name of the logger. */
    private static final Map<String, Route> ROUTES = new ConcurrentHashMap<>();

    private final Logger logger;

    private record Route(Level least, List<Handler> handlers) {}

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

    /** Returns false if the JDK may already have removed the handlers. */
    private static boolean remember(Logger logger) {
        // The route is read first, because the exit may begin in between.
        Route current = routeOf(logger);
        // Other managers, such as that of Quarkus, keep their handlers.
        if (isExiting() && LogManager.getLogManager().getClass() == LogManager.class) {
            return false;
        }
        ROUTES.put(logger.getName(), current);
        return true;
    }

    /** Writes the line if the JVM is exiting. Returns false if the caller must log it as usual. */
    boolean takes(System.Logger.Level level, String message, @Nullable Throwable failure) {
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
        if (level.getSeverity() >= route.least().intValue()
                && (logger.getFilter() == null || logger.getFilter().isLoggable(line))) {
            boolean areAllClosed = route.handlers().stream().allMatch(FileHandler.class::isInstance);
            (areAllClosed ? List.of(new ConsoleHandler()) : route.handlers()).forEach(handler -> handler.publish(line));
        }
        return true;
    }

    private static Route routeOf(Logger logger) {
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
