package io.lockservice.server.zookeeper;

import io.lockservice.api.Problem;
import io.lockservice.server.admission.Caller;
import io.lockservice.server.security.AuditDescription;
import io.lockservice.server.zookeeper.wire.Disconnect;
import io.lockservice.server.zookeeper.wire.ErrorReply;
import io.lockservice.server.zookeeper.wire.Reason;
import io.lockservice.text.ControlCharacters;
import io.lockservice.text.LogThrottle;
import java.lang.System.Logger.Level;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Says whom the port refuses or disconnects, and why, because the protocol cannot tell the client. A client that tries again and again must
 * not fill the log, or hide another client or another reason.
 */
final class PortLog {
    /** The lines for one reason in a period: in all, and about one principal at one host. */
    static final int LINES = 10;

    static final int LINES_OF_ONE = 3;
    static final long PERIOD_MS = 60_000;

    /** A longer explanation quotes a long text of the client. It loses its middle, because the remedy is at its end. */
    private static final int MAX_CHARACTERS = 600;

    private final ServerStats stats;
    private final LongSupplier clock;
    private final BiConsumer<Level, String> out;
    private final Map<Reason, LogThrottle> throttles = new EnumMap<>(Reason.class);

    PortLog(ServerStats stats, LongSupplier clock, BiConsumer<Level, String> out) {
        this.stats = stats;
        this.clock = clock;
        this.out = out;
    }

    /** The lines about one connection. */
    Client about(Caller caller) {
        return new Client(caller);
    }

    final class Client {
        private final Caller caller;
        private long session;

        private Client(Caller caller) {
            this.caller = caller;
        }

        /** The number under which the client knows the session that it has, or asks for. */
        void session(long number) {
            session = number;
        }

        void ended(Disconnect cause) {
            Problem problem = cause.problem();
            if (problem != null) {
                caller.refused(problem, null, new AuditDescription(ErrorReply.AUDIT_ACTION, "connect"), null);
            }
            Reason reason = cause.reason();
            if (reason != null && reason.needsAttention()) {
                stats.countCutOff();
            }
            say("closing the connection", reason, cause);
        }

        /** An ordinary result, such as a znode that is missing, has no line. */
        void refused(ErrorReply error) {
            say("rejecting a request", error.reason(), error);
        }

        private void say(String action, @Nullable Reason reason, RuntimeException why) {
            if (reason == null) {
                return;
            }
            String principal = caller.identity().principal();
            LogThrottle throttle =
                    throttles.computeIfAbsent(reason, _ -> new LogThrottle(PERIOD_MS, LINES, LINES_OF_ONE, clock));
            if (!throttle.isDue(principal + " " + Handshake.hostOf(caller))) {
                return;
            }
            write(
                    reason,
                    action + " of the ZooKeeper client " + caller.address() + " (principal " + principal + ", "
                            + (session == 0 ? "no session" : "session 0x" + Long.toHexString(session)) + "): "
                            + reason.label() + ": " + shortened(String.valueOf(why.getMessage())));
        }
    }

    private static String shortened(String text) {
        return text.length() <= MAX_CHARACTERS
                ? text
                : text.substring(0, MAX_CHARACTERS / 2) + "..." + text.substring(text.length() - MAX_CHARACTERS / 2);
    }

    /** Says how many lines were left out in the periods that are over, or in {@code all} periods. */
    void endPeriods(boolean all) {
        throttles.forEach((reason, throttle) -> {
            long leftOut = all || throttle.isPeriodOver() ? throttle.takeLeftOut() : 0;
            if (leftOut > 0) {
                write(reason, "left out " + leftOut + " more lines about ZooKeeper clients: " + reason.label());
            }
        });
    }

    private void write(Reason reason, String line) {
        out.accept(reason.needsAttention() ? Level.WARNING : Level.INFO, ControlCharacters.escaped(line));
    }
}
