package io.lockservice.server.metrics;

import io.lockservice.api.Reply;
import io.lockservice.replica.ReplicaStatus;
import io.lockservice.server.bus.PeerStatus;
import io.lockservice.server.bus.Stranger;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.BaseUnits;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/**
 * Metrics of each other replica, as seen by the leader and by this replica's bus. They are added when a replica joins
 * the cell and removed when it leaves.
 *
 * <p>Threading: one thread at a time.
 */
final class PeerMeters {
    private static final double MS_PER_SECOND = 1e3;

    private final MeterRegistrar register;
    private final Sources sources;
    private final int self;
    private final MultiGauge strangers;
    private final Map<Integer, List<Meter>> peers = new TreeMap<>();

    PeerMeters(MeterRegistrar register, Sources sources, int self) {
        this.register = register;
        this.sources = sources;
        this.self = self;
        this.strangers = MultiGauge.builder("lockservice.bus.stranger.heard")
                .baseUnit(MeterRegistrar.BOOLEAN)
                .description(
                        "1 for each replica of another cell that has sent messages to this replica in the last two minutes, for at most"
                                + " 16 such replicas")
                .register(register.meters());
    }

    /** Adds and removes meters to match the current members of the cell, and the strangers. */
    void refresh() {
        Set<Integer> members = sources.replica().get().cell().replicas().stream()
                .map(Reply.ReplicaState::id)
                .filter(id -> id != self)
                .collect(Collectors.toSet());
        peers.entrySet().removeIf(each -> {
            boolean gone = !members.contains(each.getKey());
            if (gone) {
                each.getValue().forEach(register.meters()::remove);
            }
            return gone;
        });
        for (int peer : members) {
            peers.computeIfAbsent(peer, this::add);
        }
        strangers.register(sources.bus().get().strangers().stream()
                .<MultiGauge.Row<?>>map(PeerMeters::row)
                .toList());
    }

    private static MultiGauge.Row<?> row(Stranger stranger) {
        Tags tags = Tags.of(
                "peer",
                Integer.toString(stranger.replica()),
                "peer_cell_id",
                stranger.cellId(),
                "address",
                stranger.address());
        return MultiGauge.Row.of(tags, 1);
    }

    private List<Meter> add(int peer) {
        MeterRegistrar ofPeer = register.tagged("peer", Integer.toString(peer));
        return List.of(
                ofPeer.gauge(
                        "lockservice.peer.observer",
                        MeterRegistrar.BOOLEAN,
                        "1 if the peer is an observer. NaN on followers",
                        () -> ofLeader(peer, each -> MeterRegistrar.number(each.observes()))),
                ofPeer.gauge(
                        "lockservice.peer.reachable",
                        MeterRegistrar.BOOLEAN,
                        "1 if the leader has recently received a message from the peer. NaN on followers",
                        () -> ofLeader(peer, each -> MeterRegistrar.number(each.reachable()))),
                ofPeer.gauge(
                        "lockservice.peer.lag",
                        "slots",
                        "Number of log slots by which the peer lags, according to its last report. Above 1,000, it cannot become the"
                                + " leader. NaN on followers",
                        () -> ofLeader(peer, each -> each.lagSlots() < 0 ? Double.NaN : each.lagSlots())),
                ofPeer.gauge(
                        "lockservice.bus.peer.connected",
                        MeterRegistrar.BOOLEAN,
                        "1 if the peer is connected. After a failed write to the peer, 0 until a write succeeds and a message arrives"
                                + " from the peer",
                        () -> ofBus(peer, each -> MeterRegistrar.number(each.reachable()))),
                ofPeer.gauge(
                        "lockservice.bus.peer.silence",
                        MeterRegistrar.SECONDS,
                        "Time since the last message from the peer, or NaN if there has been none. Replication does not use the"
                                + " links between followers, but the next election needs them",
                        () -> ofBus(peer, each -> each.heardMs() < 0 ? Double.NaN : each.heardMs() / MS_PER_SECOND)),
                ofPeer.gauge(
                        "lockservice.bus.peer.pending",
                        BaseUnits.BYTES,
                        "Bytes queued for the connection to the peer, up to bus.windowBytes",
                        () -> ofBus(peer, PeerStatus::pendingBytes)),
                ofPeer.counter(
                        "lockservice.bus.peer.sent",
                        BaseUnits.BYTES,
                        "Bytes sent to the peer",
                        () -> countedByBus(peer, PeerStatus::sentBytes)),
                ofPeer.counter(
                        "lockservice.bus.peer.received",
                        BaseUnits.BYTES,
                        "Bytes received from the peer",
                        () -> countedByBus(peer, PeerStatus::receivedBytes)),
                ofPeer.counter(
                        "lockservice.bus.peer.dropped",
                        "messages",
                        "Messages dropped because the peer was slow or unreachable. They are resent later",
                        () -> countedByBus(peer, PeerStatus::droppedMessages)),
                ofPeer.counter(
                        "lockservice.bus.peer.failed",
                        "envelopes",
                        "Failed writes to the connection to the peer",
                        () -> countedByBus(peer, PeerStatus::failedEnvelopes)),
                ofPeer.counter(
                        "lockservice.bus.peer.stale",
                        "envelopes",
                        "Message batches received from an older process of the peer. Keeps increasing if two processes run with the same"
                                + " replica id",
                        () -> countedByBus(peer, PeerStatus::staleEnvelopes)));
    }

    private double ofLeader(int peer, ToDoubleFunction<Reply.ReplicaState> value) {
        ReplicaStatus status = sources.replica().get();
        if (!StateMeters.isLeader(status)) {
            return Double.NaN;
        }
        return status.cell().replicas().stream()
                .filter(each -> each.id() == peer)
                .mapToDouble(value)
                .findFirst()
                .orElse(Double.NaN);
    }

    private double ofBus(int peer, ToDoubleFunction<PeerStatus> value) {
        return onBus(peer, value, Double.NaN);
    }

    /** Returns 0 if the peer is unknown. A counter that was NaN once would stay NaN. */
    private double countedByBus(int peer, ToDoubleFunction<PeerStatus> value) {
        return onBus(peer, value, 0);
    }

    private double onBus(int peer, ToDoubleFunction<PeerStatus> value, double unknown) {
        return sources.bus().get().peers().stream()
                .filter(each -> each.replicaId() == peer)
                .mapToDouble(value)
                .findFirst()
                .orElse(unknown);
    }
}
