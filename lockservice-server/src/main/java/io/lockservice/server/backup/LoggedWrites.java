package io.lockservice.server.backup;

import io.lockservice.api.Reply;
import io.lockservice.cell.CommandFailed;
import io.lockservice.cell.StateMachine;
import io.lockservice.cell.command.Command;
import io.lockservice.cell.command.CommandCodec;
import io.lockservice.cell.repeat.RequestId;
import io.lockservice.checkpoint.RestoredCheckpoint;
import io.lockservice.log.ChosenLog;
import io.lockservice.log.LogEntry;
import io.lockservice.server.storage.OfflineDataReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Lists the writes of clients in the log of a stopped replica. It applies the log from the oldest checkpoint on, because only the state
 * knows whether a write was refused, and whether a command only repeats or continues an earlier one.
 */
final class LoggedWrites {
    private final long fromSlot;
    private final Consumer<LoggedWrite> reader;
    private final List<String> notes = new ArrayList<>();

    /** Without a state, these tell a new write from a chunk of an earlier one. */
    private final Set<RequestId> notApplied = new HashSet<>();

    /** Null after a command has thrown, and between two parts of the log. */
    private @Nullable StateMachine state;

    private long timeMs;
    private long firstSlot;
    private long lastSlot = -1;
    private long count;
    private long undecidedCount;

    private LoggedWrites(long fromSlot, Consumer<LoggedWrite> reader) {
        this.fromSlot = fromSlot;
        this.reader = reader;
    }

    /** Passes the writes from {@code fromSlot} on to {@code reader}, in the order of the log. */
    static LoggedWrites read(OfflineDataReader data, long fromSlot, Consumer<LoggedWrite> reader) throws IOException {
        LoggedWrites writes = new LoggedWrites(fromSlot, reader);
        List<LogEntry> undecided = List.of();
        for (long slot : data.startSlots()) {
            // A later checkpoint is needed only where the log does not lead to it.
            writes.state = null; // The heap needs its room for the next one.
            RestoredCheckpoint start = slot > writes.lastSlot ? data.stateAfter(slot) : null;
            if (start != null) {
                writes.continueAfter(start);
                ChosenLog log = data.readLog(start, writes::chosen);
                writes.lastSlot = log.slot();
                undecided = log.undecided();
            }
        }
        undecided.forEach(entry -> writes.listWithoutState(entry, LoggedWrite.UNDECIDED, -1));
        return writes;
    }

    private void continueAfter(RestoredCheckpoint start) {
        if (lastSlot > 0 && start.slot() >= fromSlot) {
            notes.add("Slots " + (lastSlot + 1) + " to " + start.slot()
                    + " are not in this replica's log, so their writes are not listed.");
        }
        state = start.state();
        timeMs = start.state().timeMs();
    }

    private boolean chosen(LogEntry entry) {
        firstSlot = firstSlot == 0 ? entry.slot() : firstSlot;
        StateMachine sound = state;
        if (sound == null) {
            listWithoutState(entry, LoggedWrite.NOT_APPLIED, -1);
            return true;
        }
        List<LoggedWrite> writes = new ArrayList<>();
        int applied = 0;
        try {
            for (byte[] bytes : entry.value().commands()) {
                apply(sound, entry.slot(), CommandCodec.decode(bytes), writes);
                applied++;
            }
        } catch (OutOfMemoryError tooSmall) {
            // That is no fault of the command.
            throw tooSmall;
        } catch (RuntimeException | Error thrown) {
            state = null;
            notes.add("The replay of the log stops here: "
                    + CommandFailed.inSlot(entry.slot(), thrown).getMessage());
            listWithoutState(entry, LoggedWrite.NOT_APPLIED, applied);
            return true;
        }
        timeMs = sound.timeMs();
        writes.forEach(this::list);
        return true;
    }

    private static void apply(StateMachine state, long slot, Command command, List<LoggedWrite> writes) {
        if (!(command instanceof Command.Client write)) {
            state.apply(command);
            return;
        }
        boolean isNew = !state.pendingWork().isContinuedBy(write) && !state.isRepeat(write.requestId(), write.call());
        Reply reply = state.apply(write).reply();
        // Without a reply, the write has either begun a large change or done nothing.
        if (isNew && (reply != null || state.pendingWork().isContinuedBy(write))) {
            String outcome = reply instanceof Reply.Failed refused
                    ? refused.problem().code().label()
                    : reply == null ? LoggedWrite.BEGUN : "done";
            writes.add(new LoggedWrite(slot, state.timeMs(), write, outcome, reply));
        }
    }

    /** {@code failing} is the index of the command that throws, or -1. */
    private void listWithoutState(LogEntry entry, String outcome, int failing) {
        List<byte[]> commands = entry.value().commands();
        for (int i = 0; i < commands.size(); i++) {
            Command command;
            try {
                command = CommandCodec.decode(commands.get(i));
            } catch (RuntimeException unreadable) {
                if (entry.slot() >= fromSlot) {
                    notes.add("A command in slot " + entry.slot() + " cannot be read, and is not listed.");
                }
                continue;
            }
            if (command instanceof Command.SetTime time) {
                timeMs = Math.max(timeMs, time.ms());
            }
            boolean isNew = command instanceof Command.Client write && notApplied.add(write.requestId());
            if (isNew || i == failing) {
                list(new LoggedWrite(entry.slot(), timeMs, command, i == failing ? LoggedWrite.FAILS : outcome, null));
            }
        }
    }

    private void list(LoggedWrite write) {
        if (write.slot() >= fromSlot) {
            count += write.command() instanceof Command.Client ? 1 : 0;
            undecidedCount += write.outcome().equals(LoggedWrite.UNDECIDED) ? 1 : 0;
            reader.accept(write);
        }
    }

    /** The slots and the number of the listed writes, in words. */
    String extent() {
        long first = Math.max(fromSlot, firstSlot);
        if (firstSlot == 0 || first > lastSlot) {
            return "no chosen slot";
        }
        long chosen = count - undecidedCount;
        return "slots " + first + " to " + lastSlot + ", with " + chosen + (chosen == 1 ? " write" : " writes");
    }

    /** What else the operator must know about the list. */
    List<String> notes() {
        List<String> all = new ArrayList<>(notes);
        if (undecidedCount > 0) {
            all.add(
                    "Undecided writes after slot " + lastSlot + ": " + undecidedCount
                            + ". This replica does not know whether they are chosen, and clients may have been told that they are.");
        }
        return all;
    }
}
