package io.lockservice.server.fuzz;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Condition;
import io.lockservice.api.Content;
import io.lockservice.api.HandleId;
import io.lockservice.api.HandleMode;
import io.lockservice.api.LockCreation;
import io.lockservice.api.LockMode;
import io.lockservice.api.Name;
import io.lockservice.api.Request;
import io.lockservice.api.event.Event;
import io.lockservice.cell.StateMachine;
import io.lockservice.cell.command.Command;
import io.lockservice.cell.repeat.RequestId;
import io.lockservice.checkpoint.Checkpoint;
import io.lockservice.checkpoint.CheckpointCodec;
import io.lockservice.log.Configuration;
import io.lockservice.log.Member;
import io.lockservice.wire.Feature;
import io.lockservice.wire.WireException;
import io.lockservice.wire.WireReader;
import io.lockservice.wire.WireWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Almost valid records of a checkpoint. */
class CheckpointsFuzzTest {
    private static final int INPUTS = 5_000;
    private static final String CELL = "paris";

    private final StateMachine state = new StateMachine(CELL, 1_000);
    private long calls;

    @Test
    void records() {
        fill();
        WireWriter records = new WireWriter();
        Checkpoint checkpoint =
                new Checkpoint(9, new Configuration(List.of(new Member(1, 11, true, "a", 1, 2))), state.snapshot());
        CheckpointCodec.write(
                CELL, checkpoint, (key, value) -> records.bytes(key).bytes(value));
        Fuzz.run(INPUTS, List.of(records.toBytes()), WireException.class, input -> {
            WireReader in = new WireReader(input);
            List<Map.Entry<byte[], byte[]>> entries = new ArrayList<>();
            while (in.remaining() > 0) {
                entries.add(Map.entry(in.bytes(), in.bytes()));
            }
            try {
                StateMachine read =
                        CheckpointCodec.read(CELL, 1_000, entries.iterator()).state();
                assertEquals(state.digest(), read.digest());
            } catch (WireException refused) {
                // A digest that differs is found only after everything was read.
                if (!String.valueOf(refused.getMessage()).startsWith("the state has digest")) {
                    throw refused;
                }
            }
        });
    }

    private void fill() {
        Name file = Name.root(CELL).child("f");
        Name lock = Name.root(CELL).child("l");
        state.apply(new Command.StartEpoch(1, 5));
        write(new Request.OpenSession("s1", "one", 5_000, Map.of("host", "x"), true), null, null);
        write(new Request.OpenSession("s2", "two", 5_000, Map.of(), false), null, null);
        write(new Request.WriteFile(file, new Content(new byte[9]), Condition.NONE, false, false), null, "k1");
        write(new Request.Acquire(lock, LockMode.EXCLUSIVE, 0, false, LockCreation.EPHEMERAL, "n"), "s1", null);
        write(new Request.Acquire(lock, LockMode.SHARED, 9, true, LockCreation.EPHEMERAL, ""), "s2", "k2");
        write(new Request.SetAcl(file, "readers", null, "admins", null), null, null);
        HandleId handle = new HandleId("s2", "h1");
        List<Event.Type> events = List.of(Event.Type.CONTENT_CHANGED);
        write(new Request.OpenHandle(handle, lock, List.of(HandleMode.READ), events, null, 7), "s2", null);
    }

    private void write(Request request, @Nullable String session, @Nullable String key) {
        calls++;
        ClientCall.Idempotency once = key == null ? null : new ClientCall.Idempotency(key, 77);
        ClientCall call = new ClientCall(request, ClientCall.ANONYMOUS, session, once, null);
        state.apply(new Command.Client(Feature.ACTORS.rules(), state.epoch(), new RequestId(1, 1, calls, 0), call));
    }
}
