package io.lockservice.sim;

import io.lockservice.api.Reply;
import io.lockservice.cell.command.Command;
import io.lockservice.cell.command.CommandCodec;
import io.lockservice.checkpoint.KeptCheckpoints;
import io.lockservice.log.Configuration;
import io.lockservice.log.DiskSpace;
import io.lockservice.log.Value;
import io.lockservice.paxos.PaxosMessage;
import io.lockservice.replica.Effect;
import io.lockservice.replica.Input;
import io.lockservice.replica.Message;
import io.lockservice.sim.cluster.Host;
import io.lockservice.sim.cluster.Marks;
import io.lockservice.sim.cluster.Observer;
import io.lockservice.sim.cluster.Subject;
import io.lockservice.transfer.TransferMessage;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Marks the rare paths that a run takes, as seen from its messages and effects. */
final class PathObserver implements Observer {
    /** Maximum size of a command that compares digests. Larger commands need not be decoded. */
    private static final int DIGEST_COMMAND_BYTES = 20;

    private final Marks marks;
    private final Map<Long, Map<Value, Integer>> proposers = new HashMap<>();
    private final Set<Object> forwards = new HashSet<>();
    private final Set<Long> epochs = new HashSet<>();
    private final Set<Integer> resuming = new HashSet<>();
    private final Set<Integer> stopping = new HashSet<>();

    /** The replicas whose latest offer was the answer to their request for a checkpoint. */
    private final Set<Integer> skipping = new HashSet<>();

    /** The slots at which each replica was asked for a checkpoint. */
    private final Map<Integer, Set<Long>> askedAt = new HashMap<>();

    /** The members that each replica knew after its last step. */
    private final Map<Integer, Configuration> members = new HashMap<>();

    PathObserver(Marks marks) {
        this.marks = marks;
    }

    @Override
    public void started(Host host) {
        marks.hit(host.incarnation() == 1 ? "starts" : "restarts");
        mark(host.incarnation() > 1 && host.disk().checkpoints().taken() > 0, "restart from a checkpoint");
    }

    @Override
    public void crashed(Host host) {
        marks.hit("crashes");
        resuming.remove(host.id());
        stopping.remove(host.id());
    }

    @Override
    public void stepped(Host host, List<Input> inputs, List<Effect> effects) {
        marks.hit("steps");
        for (Input input : inputs) {
            mark(input instanceof Input.CheckpointTaken, "checkpoint taken");
            mark(input instanceof Input.CheckpointRefused, "checkpoint refused");
            mark(input instanceof Input.CheckpointInstalled, "checkpoint from a peer");
            mark(input instanceof Input.TransferFailed, "transfer failed");
            if (input instanceof Input.Stopping) {
                stopping.add(host.id());
            }
            if (input instanceof Input.DiskRoomChanged changed) {
                marks.hit("room on a disk " + changed.room());
            }
            if (input instanceof Input.ChunkStored stored && resuming.remove(host.id())) {
                mark(stored.endOffset() > 0, "transfer resumed");
            }
        }
        for (Effect effect : effects) {
            if (effect instanceof Effect.ResumeTransfer) {
                resuming.add(host.id());
            }
            if (effect instanceof Effect.Respond respond && respond.answer().reply() instanceof Reply.Failed failed) {
                mark(failed.problem().detail().contains("more sessions"), "session refused for load");
            }
            if (effect instanceof Effect.TakeCheckpoint take && take.kept().count() > KeptCheckpoints.TWO.count()) {
                mark(take.kept().replacedSlot() != 0, "early checkpoint replaced");
                mark(stopping.contains(host.id()), "checkpoint at a stop");
            }
            mark(effect instanceof Effect.StoreChunk, "chunk of a checkpoint");
            mark(effect instanceof Effect.DropLog, "log dropped");
            mark(effect instanceof Effect.Reconfigured, "reconfigured");
            mark(effect instanceof Effect.StopReplica, "removed replica stops");
        }
        noteSkips(host, inputs, effects);
        Subject subject = host.subject();
        if (subject != null && epochs.add(subject.status().epoch())) {
            marks.hit("epochs");
        }
    }

    private void noteSkips(Host host, List<Input> inputs, List<Effect> effects) {
        Subject subject = host.subject();
        if (subject == null) {
            return;
        }
        Configuration before = members.put(host.id(), subject.configuration());
        Set<Long> asked = askedAt.computeIfAbsent(host.id(), id -> new HashSet<>());
        if (inputs.stream().anyMatch(input -> whoIsBehind(input) != 0)) {
            asked.add(subject.status().chosenSlot());
        }
        for (Effect effect : effects) {
            mark(
                    effect instanceof Effect.Send told && told.message() instanceof Message.Position,
                    "position told for a read");
            mark(
                    effect instanceof Effect.TakeCheckpoint take
                            && asked.contains(take.checkpoint().slot()),
                    "checkpoint written for a peer");
            if (effect instanceof Effect.Send send
                    && send.message() instanceof Message.Transferring file
                    && file.message() instanceof TransferMessage.Offered) {
                if (inputs.stream().anyMatch(input -> whoIsBehind(input) == send.to())) {
                    skipping.add(send.to());
                } else {
                    skipping.remove(send.to());
                }
            } else if (effect instanceof Effect.Happened happened
                    && happened.replaced()
                    && skipping.remove(host.id())) {
                marks.hit("log skipped");
                mark(!subject.configuration().equals(before), "change of members skipped");
            }
        }
    }

    /** The replica that asks for a checkpoint with this input, or 0. */
    private static int whoIsBehind(Input input) {
        return input instanceof Input.Received received
                        && received.message() instanceof Message.Transferring file
                        && file.message() instanceof TransferMessage.Behind
                ? received.from()
                : 0;
    }

    @Override
    public void sent(Host host, int to, Message message) {
        marks.hit("messages");
        if (message instanceof Message.Consensus consensus) {
            consensus(host, consensus.message());
        } else if (message instanceof Message.Forward) {
            marks.hit("forwards");
        }
    }

    @Override
    public void arrived(int from, Host host, Message message) {
        if (message instanceof Message.Forward forward) {
            Subject subject = host.subject();
            boolean leads = subject != null && subject.status().leader() == host.id();
            var requestId = forward.requestId();
            if (leads && !forwards.add(List.of(requestId.replicaId(), requestId.incarnation(), requestId.callId()))) {
                marks.hit("forward arrived again");
            }
        }
    }

    private void command(byte[] encoded) {
        mark(
                encoded.length <= DIGEST_COMMAND_BYTES && CommandCodec.decode(encoded) instanceof Command.CompareDigest,
                "digests compared");
    }

    private void consensus(Host host, PaxosMessage message) {
        if (message instanceof PaxosMessage.Accept accept) {
            adopted(host, accept);
        } else if (message instanceof PaxosMessage.Promise promise) {
            mark(!promise.accepted().isEmpty(), "promise with accepted values");
            mark(promise.nextSlot() != 0, "promise in chunks");
        } else if (message instanceof PaxosMessage.ChosenEntries entries) {
            mark(!entries.entries().isEmpty(), "catch-up from a peer");
        } else if (message instanceof PaxosMessage.Rejected) {
            marks.hit("rejections");
        } else if (message instanceof PaxosMessage.Prepare) {
            marks.hit("prepares");
        } else if (message instanceof PaxosMessage.Resigned) {
            marks.hit("resignations");
            mark(host.disk().room() != DiskSpace.ENOUGH, "resigned with a full disk");
        } else if (message instanceof PaxosMessage.ProbeAnswer answer) {
            mark(!answer.willing(), "unwilling acceptor");
        }
    }

    /** Marks that a new leader has adopted a value which an earlier one had proposed. */
    private void adopted(Host host, PaxosMessage.Accept accept) {
        if (accept.value().equals(Value.NO_OP)) {
            marks.hit("gap filled");
            return;
        }
        Integer first = proposers
                .computeIfAbsent(accept.slot(), slot -> new HashMap<>())
                .putIfAbsent(accept.value(), accept.number().replicaId());
        mark(first != null && first != host.id(), "fair value adopted");
        if (first == null) {
            accept.value().commands().forEach(this::command);
        }
    }

    private void mark(boolean reached, String path) {
        if (reached) {
            marks.hit(path);
        }
    }
}
