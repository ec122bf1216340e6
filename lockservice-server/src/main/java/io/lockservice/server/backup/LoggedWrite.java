package io.lockservice.server.backup;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.cell.command.Command;
import io.lockservice.request.Action;
import io.lockservice.request.Footprint;
import io.lockservice.request.Operation;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A command of the log as an operator sees it. Its line has no content, and nothing that a client keeps secret, such as the id of a session.
 *
 * @param timeMs the time of the cell, in milliseconds since 1970; 0 if the log has none
 * @param outcome {@code done}, the code of a refusal, or one of the constants
 * @param reply null if it is not known
 */
record LoggedWrite(
        long slot,
        long timeMs,
        Command command,
        String outcome,
        @Nullable Reply reply) {
    /** A large change, which later slots apply in chunks. */
    static final String BEGUN = "begun";

    /** The command throws. */
    static final String FAILS = "FAILS";

    /** The write is chosen, but a command in its slot or before it throws. */
    static final String NOT_APPLIED = "not-applied";

    /** The replica has accepted the write, and does not know whether it is chosen. */
    static final String UNDECIDED = "undecided";

    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern(
                    "uuuu-MM-dd'T'HH:mm:ss.SSS'Z'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    /** Slot, time, principal, outcome, and what was asked. */
    String line() {
        String who = command instanceof Command.Client client
                ? ClientCall.nameOf(client.call().principal())
                : "-";
        String what =
                command instanceof Command.Client client ? asked(client.call().request(), reply) : kind(command);
        return String.join("  ", Long.toString(slot), time(timeMs), who, outcome, what);
    }

    /** A time in the form that {@code --before-time} takes. */
    static String time(long ms) {
        return ms == 0 ? "-" : TIME.format(Instant.ofEpochMilli(ms));
    }

    /** The kind of a request and its node. For a transaction, these are the writes of the branch that has run, or else of both. */
    static String asked(Request request, @Nullable Reply reply) {
        Footprint footprint = Footprint.of(request);
        String writes = footprint.operationsFor(reply).stream()
                .filter(Operation::isWrite)
                .map(LoggedWrite::asked)
                .collect(Collectors.joining(", "));
        return footprint.isTransaction() ? "transaction [" + writes + "]" : writes;
    }

    private static String asked(Operation write) {
        String kind = write.does(Action.DELETE) && write.range() != null ? "delete-tree" : kind(write.request());
        return write.target().isEmpty() ? kind : kind + " " + write.target();
    }

    /** {@code WriteFile} becomes {@code write-file}. */
    private static String kind(Object value) {
        return value.getClass()
                .getSimpleName()
                .replaceAll("(?<=.)(?=[A-Z])", "-")
                .toLowerCase(Locale.ROOT);
    }
}
