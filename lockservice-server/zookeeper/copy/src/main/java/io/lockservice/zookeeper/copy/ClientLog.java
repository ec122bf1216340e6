package io.lockservice.zookeeper.copy;

import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/** ZooKeeper's client tells only its log why it cannot connect. This keeps those reasons, and prints nothing. */
final class ClientLog extends Handler {
    private static final int MAX_REASONS = 3;

    /** Loggers forget their settings unless something refers to them. */
    private static final List<Logger> LOGGERS =
            List.of(Logger.getLogger("org.apache.zookeeper"), Logger.getLogger("io.netty"));

    private static final Set<String> REASONS = new CopyOnWriteArraySet<>();

    static {
        for (Logger logger : LOGGERS) {
            logger.setUseParentHandlers(false);
            logger.setLevel(Level.WARNING);
            logger.addHandler(new ClientLog());
        }
    }

    private ClientLog() {}

    static void clear() {
        REASONS.clear();
    }

    /** The first reasons since {@link #clear}. */
    static String reasons(String ifNone) {
        return REASONS.isEmpty() ? ifNone : String.join("; ", REASONS);
    }

    static String rootCause(Throwable thrown) {
        Throwable cause = thrown.getCause();
        return cause != null
                ? rootCause(cause)
                : thrown.getClass().getSimpleName() + ": "
                        + Objects.toString(thrown.getMessage(), "").replaceAll("\\s+", " ");
    }

    @Override
    public void publish(LogRecord entry) {
        Throwable thrown = entry.getThrown();
        Failure.haltIfHeapIsFull(thrown);
        if (thrown != null && REASONS.size() < MAX_REASONS) {
            String reason = rootCause(thrown);
            // These follow every other reason.
            if (!reason.matches("(EndOfStream|\\w*ClosedChannel)Exception.*")) {
                REASONS.add(reason);
            } else if (REASONS.isEmpty()) {
                REASONS.add("the connection was closed");
            }
        }
    }

    @Override
    public void flush() {}

    @Override
    public void close() {}
}
