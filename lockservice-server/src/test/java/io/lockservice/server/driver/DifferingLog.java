package io.lockservice.server.driver;

import io.lockservice.cell.command.Command;
import io.lockservice.cell.command.CommandCodec;
import io.lockservice.log.Configuration;
import io.lockservice.log.LogEntry;
import io.lockservice.log.LogRecord;
import io.lockservice.log.Member;
import io.lockservice.log.ProposalNumber;
import io.lockservice.log.Value;
import io.lockservice.wire.Version;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** A journal whose log says that the state of a majority differs from that of this replica. */
public final class DifferingLog {
    /** The number of slots between two comparisons of the state. */
    public static final long EVERY_SLOTS = 100;

    private static final ProposalNumber NUMBER = new ProposalNumber(1, 1);

    private DifferingLog() {}

    /** The records, for a cell whose only member has this incarnation of its data. */
    public static List<LogRecord> records(long dataIncarnation) {
        byte[] compare = CommandCodec.encode(new Command.CompareDigest(Version.CURRENT, EVERY_SLOTS, 1));
        long last = EVERY_SLOTS + 1;
        Configuration alone = new Configuration(List.of(new Member(1, dataIncarnation, true, "127.0.0.1", 1, 1)));
        Stream<LogRecord> before = LongStream.range(1, last).mapToObj(slot -> accepted(slot, Value.NO_OP));
        return Stream.concat(
                        Stream.concat(Stream.of(new LogRecord.Bootstrapped(alone)), before),
                        Stream.of(accepted(last, Value.batch(List.of(compare))), new LogRecord.Chosen(last)))
                .toList();
    }

    /** Replays the records. */
    public static void replay(Consumer<LogRecord> consumer) {
        records(1).forEach(consumer);
    }

    private static LogRecord accepted(long slot, Value value) {
        return new LogRecord.Accepted(new LogEntry(slot, NUMBER, value));
    }
}
