package io.lockservice.sim.invariant;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Name;
import io.lockservice.api.Request;
import io.lockservice.cell.command.Command;
import io.lockservice.cell.command.CommandCodec;
import io.lockservice.cell.repeat.RequestId;
import io.lockservice.log.Configuration;
import io.lockservice.log.DiskSpace;
import io.lockservice.log.LogRecord;
import io.lockservice.replica.Effect;
import io.lockservice.replica.Input;
import io.lockservice.replica.Message;
import io.lockservice.request.ImplicitSession;
import io.lockservice.sim.cluster.Host;
import io.lockservice.sim.cluster.Observer;
import io.lockservice.sim.cluster.ProductionReplica;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * If a leader knows that too many voters are low on disk space, it does not propose new calls that make the state
 * larger. It may propose a call again that was proposed before.
 */
final class NoGrowthWithoutRoom implements Observer {
    /** How long a leader must trust the last report of a voter. */
    private static final long BELIEVED_NANOS = 2_000_000_000;

    private final Map<Integer, Knowledge> processes = new HashMap<>();
    private final Set<Call> proposed = new HashSet<>();
    private final Set<String> proposedKeys = new HashSet<>();
    private final Map<Integer, RequestId> newest = new HashMap<>();

    private record Call(int replicaId, long incarnation, long callId) {
        static Call of(RequestId requestId) {
            return new Call(requestId.replicaId(), requestId.incarnation(), requestId.callId());
        }
    }

    /** {@code nanos} is the time of the report, or null if the report does not expire. */
    private record Told(DiskSpace room, @Nullable Long nanos) {
        boolean lacksRoom(long nowNanos) {
            return room != DiskSpace.ENOUGH && (nanos == null || nowNanos - nanos < BELIEVED_NANOS);
        }
    }

    /**
     * The reports that one process has received, and the calls that arrived while there was enough disk space or too
     * little.
     */
    private static final class Knowledge {
        private final Map<Integer, Told> told = new HashMap<>();
        private final Set<Call> cameWithRoom = new HashSet<>();
        private final Set<Call> cameWithout = new HashSet<>();
        private @Nullable Configuration cell;

        boolean lacksRoom(long nowNanos) {
            Configuration voting = cell;
            if (voting == null) {
                return false;
            }
            List<Integer> roomy = voting.voters().stream()
                    .filter(voter -> {
                        Told last = told.get(voter);
                        return last == null || !last.lacksRoom(nowNanos);
                    })
                    .toList();
            return !voting.isQuorum(roomy);
        }
    }

    @Override
    public void crashed(Host host) {
        processes.remove(host.id());
    }

    @Override
    public void stepped(Host host, List<Input> inputs, List<Effect> effects) {
        Knowledge process = processes.computeIfAbsent(host.id(), id -> new Knowledge());
        long nowNanos = host.localNow();
        for (Input input : inputs) {
            forgetIfThereIsRoom(process, nowNanos);
            take(host, process, input, nowNanos);
        }
        forgetIfThereIsRoom(process, nowNanos);
        if (host.subject() != null && !host.subject().configuration().equals(process.cell)) {
            process.cell = host.subject().configuration();
            process.cameWithout.clear();
        }
        for (Effect effect : effects) {
            if (effect instanceof Effect.Persist persist
                    && persist.record() instanceof LogRecord.Accepted accepted
                    && accepted.entry().number().replicaId() == host.id()) {
                accepted.entry().value().commands().forEach(command -> proposes(host, process, command));
            }
        }
    }

    private static void forgetIfThereIsRoom(Knowledge process, long nowNanos) {
        if (!process.cameWithout.isEmpty() && !process.lacksRoom(nowNanos)) {
            process.cameWithout.clear();
        }
    }

    private static void take(Host host, Knowledge process, Input input, long nowNanos) {
        if (input instanceof Input.DiskRoomChanged changed) {
            // Reports about the replica's own disk do not expire.
            process.told.put(host.id(), new Told(changed.room(), null));
        } else if (input instanceof Input.Received received && received.message() instanceof Message.Room said) {
            if (!isTooOld(host, received.version())) {
                process.told.put(received.from(), new Told(said.room(), nowNanos));
            }
        } else if (input instanceof Input.Received received
                && received.message() instanceof Message.Forward forward
                && grows(forward.call())) {
            Set<Call> came = process.lacksRoom(nowNanos) ? process.cameWithout : process.cameWithRoom;
            came.add(Call.of(forward.requestId()));
        }
    }

    /** A replica ignores the messages of a version that is too old for it or for its cell. */
    private static boolean isTooOld(Host host, int version) {
        return host.subject() instanceof ProductionReplica running
                && version
                        < Math.max(
                                host.oldestPeer(),
                                running.replica().state().level().oldest());
    }

    private void noteNewest(RequestId requestId) {
        newest.merge(requestId.replicaId(), requestId, (one, other) -> {
            boolean later = other.incarnation() == one.incarnation()
                    ? other.answeredBelow() > one.answeredBelow()
                    : other.incarnation() > one.incarnation();
            return later ? other : one;
        });
    }

    /** Whether the client no longer waits for the call, so that it is not executed. */
    private boolean isOver(RequestId requestId) {
        RequestId later = newest.get(requestId.replicaId());
        return later != null
                && (later.incarnation() > requestId.incarnation()
                        || (later.incarnation() == requestId.incarnation()
                                && later.answeredBelow() > requestId.callId()));
    }

    private void proposes(Host host, Knowledge process, byte[] command) {
        if (!(CommandCodec.decode(command) instanceof Command.Client client)) {
            return;
        }
        boolean over = isOver(client.requestId());
        noteNewest(client.requestId());
        if (!grows(client.call())) {
            return;
        }
        Call call = Call.of(client.requestId());
        ClientCall.Idempotency key = client.call().idempotency();
        boolean again = !proposed.add(call) || (key != null && !proposedKeys.add(key.key()));
        // The key of an implicit session is in its id.
        again |= client.call().request() instanceof Request.OpenSession open
                && ImplicitSession.is(open.session())
                && !proposedKeys.add(ImplicitSession.prefixOf(open.session()));
        Violation.unless(
                over || again || process.cameWithRoom.contains(call) || !process.cameWithout.contains(call),
                NoGrowthWithoutRoom.class,
                "replica %d proposes %s, though it knows that the disks are nearly full: %s",
                host.id(),
                client,
                process.told);
    }

    /**
     * Requests for locks are ignored, because whether they make the state larger depends on what the session already
     * has. So are the files of services, which may only change a status.
     */
    private static boolean grows(ClientCall call) {
        return (call.request() instanceof Request.WriteFile write
                        && !write.name().isIn(Name.SERVICES))
                || call.request() instanceof Request.OpenSession;
    }
}
