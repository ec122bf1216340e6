package io.lockservice.sim.invariant;

import io.lockservice.cell.StateMachine;
import io.lockservice.cell.command.Applied;
import io.lockservice.cell.command.Command;
import io.lockservice.cell.command.CommandCodec;
import io.lockservice.log.Value;
import io.lockservice.replica.Effect;
import io.lockservice.replica.Input;
import io.lockservice.sim.cluster.Conditions;
import io.lockservice.sim.cluster.Host;
import io.lockservice.sim.cluster.Observer;
import java.util.ArrayList;
import java.util.List;

/**
 * Applies each chosen command once, to a state of its own. That state never crashes and is never behind a replica, so invariants can
 * compare with it.
 */
public final class ChosenLog implements Observer {
    /** Sees every command of the log, in order. */
    public interface Reader {
        /** The command is about to be applied. */
        default void applying(Command command, StateMachine state) {}

        /** The command was applied. */
        void applied(Command command, Applied applied, StateMachine state);
    }

    private final StateMachine state = new StateMachine(Conditions.CELL, Integer.MAX_VALUE);
    private final List<Reader> readers = new ArrayList<>();
    private final OneValuePerSlot decided;
    private long nextSlot = 1;

    ChosenLog(OneValuePerSlot decided) {
        this.decided = decided;
    }

    /** Adds a reader, before the run starts. */
    public void add(Reader reader) {
        readers.add(reader);
    }

    /** The state after all chosen commands. Do not change it. */
    public StateMachine state() {
        return state;
    }

    @Override
    public void stepped(Host host, List<Input> inputs, List<Effect> effects) {
        for (Value value = decided.chosenAt(nextSlot); value != null; value = decided.chosenAt(++nextSlot)) {
            value.commands().forEach(bytes -> apply(CommandCodec.decode(bytes)));
        }
    }

    private void apply(Command command) {
        readers.forEach(reader -> reader.applying(command, state));
        Applied applied = state.apply(command);
        readers.forEach(reader -> reader.applied(command, applied, state));
    }
}
