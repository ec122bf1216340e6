package io.lockservice.server.zookeeper;

import io.lockservice.api.Problem;
import io.lockservice.server.admission.Caller;
import io.lockservice.server.security.AuditDescription;
import io.lockservice.server.zookeeper.wire.Disconnect;
import io.lockservice.server.zookeeper.wire.ErrorReply;
import io.lockservice.server.zookeeper.wire.Reason;
import io.lockservice.text.ControlCharacters;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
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
    static final long PERIOD_NANOS = 60_000_000_000L;

    /** A longer explanation quotes a long text of the client. It loses its middle, because the remedy is at its end. */
    private static final int MAX_CHARACTERS = 600;

    private final ServerStats stats;
    private final LongSupplier clock;
    private final BiConsumer<Level, String> out;
    private final Map<Reason, Period> periods = new EnumMap<>(Reason.class);

    private final class Period {
        private final long startNanos = clock.getAsLong();
        private final List<String> named = new ArrayList<>();
        private long leftOut;
    }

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
            Period period = periods.computeIfAbsent(reason, first -> new Period());
            String who = principal + " " + Handshake.hostOf(caller);
            if (period.named.size() == LINES || Collections.frequency(period.named, who) == LINES_OF_ONE) {
                period.leftOut++;
                return;
            }
            period.named.add(who);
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

    /** Ends the periods that are over, or {@code all}, and says how many lines they have left out. */
    void endPeriods(boolean all) {
        for (Reason reason : Reason.values()) {
            Period period = periods.get(reason);
            if (period != null && (all || clock.getAsLong() - period.startNanos >= PERIOD_NANOS)) {
                periods.remove(reason);
                if (period.leftOut > 0) {
                    write(
                            reason,
                            "left out " + period.leftOut + " more lines about ZooKeeper clients: " + reason.label());
                }
            }
        }
    }

    private void write(Reason reason, String line) {
        out.accept(reason.needsAttention() ? Level.WARNING : Level.INFO, ControlCharacters.escaped(line));
    }
}
