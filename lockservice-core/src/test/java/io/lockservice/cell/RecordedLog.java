package io.lockservice.cell;

import io.lockservice.cell.command.Command;
import io.lockservice.cell.command.CommandCodec;
import io.lockservice.cell.state.PendingTrees;
import io.lockservice.cell.state.State;
import io.lockservice.wire.WireReader;
import io.lockservice.wire.WireWriter;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * The log of a cell as a released version has applied it. Every release adds a file with such logs, which {@code main} writes.
 *
 * <p>A file has each command with the digest after it. An empty command is followed by the records of a checkpoint, and a checkpoint
 * without records begins the next log.
 */
record RecordedLog(List<Step> steps) {
    /** The limit of the cells that wrote the logs of versions 1 and 6. None of their commands has more. */
    static final int MAX_CONTENT_BYTES = TestCell.MAX_CONTENT_BYTES + 1;

    private static final int LOGS = 24;
    private static final int COMMANDS = 1_000;

    /** Some logs are long enough for a block of events. */
    private static final int COMMANDS_IN_A_LONG_LOG = 5_000;

    /**
     * One command.
     *
     * @param digest {@link StateMachine#digest} once it was applied
     * @param checkpoint the records of the state after it; empty if none were saved
     */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Step(byte[] logged, long digest, List<Map.Entry<byte[], byte[]>> checkpoint) {
        Command command() {
            return CommandCodec.decode(logged);
        }
    }

    /** Records logs of this version in the file {@code arguments[0]}. A further argument sets their number. */
    public static void main(String[] arguments) throws IOException {
        int logs = arguments.length > 1 ? Integer.parseInt(arguments[1]) : LOGS;
        try (OutputStream zip = new GZIPOutputStream(Files.newOutputStream(Path.of(arguments[0])))) {
            for (int seed = 1; seed <= logs; seed++) {
                zip.write(record(seed, seed % 7 == 0 ? COMMANDS_IN_A_LONG_LOG : COMMANDS));
            }
        }
    }

    private static byte[] record(long seed, int count) {
        StateMachine machine = new StateMachine(TestCell.CELL, MAX_CONTENT_BYTES);
        RandomCommands commands =
                seed % 6 == 0 ? new RandomCommands(seed, machine) : RandomCommands.inChunks(seed, machine);
        WireWriter out = new WireWriter().bytes(new byte[0]).number(0);
        List<String> saved = new ArrayList<>();
        for (int i = 1; i <= count; i++) {
            byte[] logged = CommandCodec.encode(commands.next());
            machine.apply(CommandCodec.decode(logged));
            out.bytes(logged).fixed64(machine.digest());
            List<String> work = unfinishedWork(machine);
            if (hasOutlastingLock(machine)) {
                work.add("a lock without its first node");
            }
            if (i == count || !saved.containsAll(work)) {
                saved.addAll(work);
                List<Map.Entry<byte[], byte[]>> records = TestCell.records(machine);
                out.bytes(new byte[0]).number(records.size());
                records.forEach(each -> out.bytes(each.getKey()).bytes(each.getValue()));
            }
        }
        return out.toBytes();
    }

    static boolean hasOutlastingLock(StateMachine machine) {
        return machine.state().namespace().nodes().stream()
                .anyMatch(node -> node.lock().firstInstance() != 0);
    }

    /** The kinds of work that the state has left for later commands. */
    static List<String> unfinishedWork(StateMachine machine) {
        State state = machine.state();
        List<String> kinds = new ArrayList<>();
        for (PendingTrees.Tree tree : state.trees().all()) {
            kinds.add((tree.isAllowed() ? "changes of " : "rights of ")
                    + tree.command().call().request().getClass().getSimpleName());
        }
        state.sessions().ended().all().forEach(each -> kinds.add(each.expired() ? "expiry" : "close"));
        if (machine.pendingWork().chunkSize() > 0
                && !state.namespace().grantable().isEmpty()) {
            kinds.add("grants");
        }
        if (!state.pendingDeliveries().isEmpty()) {
            kinds.add("deliveries");
        }
        return kinds;
    }

    /** The logs that {@code version} has recorded. */
    static List<RecordedLog> of(int version) throws IOException {
        try (InputStream packed = RecordedLog.class.getResourceAsStream("log-of-version-" + version + ".gz")) {
            if (packed == null) {
                throw new IOException("no log of version " + version);
            }
            return read(new WireReader(new GZIPInputStream(packed).readAllBytes()));
        }
    }

    private static List<RecordedLog> read(WireReader in) {
        List<RecordedLog> logs = new ArrayList<>();
        List<Step> steps = new ArrayList<>();
        while (in.remaining() > 0) {
            byte[] logged = in.bytes();
            int records = logged.length == 0 ? in.count() : 0;
            if (logs.isEmpty() || (logged.length == 0 && records == 0)) {
                steps = new ArrayList<>();
                logs.add(new RecordedLog(steps));
            }
            if (logged.length > 0) {
                steps.add(new Step(logged, in.fixed64(), new ArrayList<>()));
            }
            for (; records > 0; records--) {
                steps.get(steps.size() - 1).checkpoint().add(Map.entry(in.bytes(), in.bytes()));
            }
        }
        return logs;
    }
}
