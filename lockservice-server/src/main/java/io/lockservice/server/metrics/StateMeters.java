package io.lockservice.server.metrics;

import io.lockservice.api.Reply;
import io.lockservice.replica.ReplicaStatus;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/** Metrics of the replica, and of the cell as this replica sees it. */
final class StateMeters {
    private static final String LEADER = "leader";
    private static final double MS_PER_SECOND = 1e3;

    private StateMeters() {}

    static void add(MeterRegistrar register, Supplier<ReplicaStatus> replica) {
        Supplier<Reply.CellState> cell = () -> replica.get().cell();
        register.gauge(
                "lockservice.fault.tolerance",
                "voters",
                "How many voters may stop, whichever they are, while the cell still writes. NaN at followers",
                () -> tolerance(cell.get()));
        register.gauge("lockservice.cell.voters", "voters", "Replicas with a vote", () -> voters(cell.get()));
        register.gauge(
                "lockservice.replica.leader",
                MeterRegistrar.BOOLEAN,
                "1 if this replica leads. A replaced leader briefly shows 1 too",
                () -> MeterRegistrar.number(isLeader(replica.get())));
        register.gauge(
                "lockservice.replica.ready",
                MeterRegistrar.BOOLEAN,
                "1 if this replica can serve: it knows a serving leader, that leader hears it, and it has caught up",
                () -> MeterRegistrar.number(replica.get().ready()));
        register.gauge(
                "lockservice.replica.observer",
                MeterRegistrar.BOOLEAN,
                "1 if this replica is an observer",
                () -> MeterRegistrar.number(replica.get().observes()));
        register.gauge(
                "lockservice.state.age",
                MeterRegistrar.SECONDS,
                "How old this replica's stale reads can be. NaN if it has not caught up with a leader since its start",
                () -> seconds(replica.get().stateAgeMs()));
        register.gauge(
                "lockservice.disk.low",
                MeterRegistrar.BOOLEAN,
                "1 if the disk of this replica is full or nearly full",
                () -> MeterRegistrar.number(replica.get().isDiskLow()));
        register.gauge(
                "lockservice.cell.level",
                "versions",
                "The cluster version, which every member of the cell was known to run",
                () -> ofLevel(cell.get(), Reply.CellLevel::level));
        register.gauge(
                "lockservice.cell.oldest.version",
                "versions",
                "The oldest version that a member of the cell may run",
                () -> ofLevel(cell.get(), Reply.CellLevel::oldestVersion));
        register.gauge(
                "lockservice.slot.chosen",
                "slots",
                "Last slot of the log that this replica has applied",
                () -> replica.get().chosenSlot());
        register.gauge(
                "lockservice.revision",
                "revisions",
                "The revision of this replica's state",
                () -> replica.get().revision());
        register.gauge(
                "lockservice.epoch",
                "epochs",
                "The epoch of this replica's state; it grows with each change of leader",
                () -> replica.get().epoch());
        register.gauge(
                "lockservice.sessions",
                "sessions",
                "Open sessions",
                () -> cell.get().sessions());
        register.gauge(
                "lockservice.state.heap",
                "bytes",
                "Approximate heap usage of the state, without the history of files",
                () -> replica.get().heap().stateBytes());
        register.gauge(
                "lockservice.state.heap.limit",
                "bytes",
                "Heap usage of the state at which the cell refuses requests that make it larger",
                () -> replica.get().heap().limitBytes());
        register.gauge(
                "lockservice.history.versions",
                "versions",
                "Earlier versions of files and directories",
                () -> replica.get().heap().versions());
        register.gauge(
                "lockservice.history.heap",
                "bytes",
                "Approximate heap usage of the earlier versions of files and directories",
                () -> replica.get().heap().historyBytes());
        register.gauge(
                "lockservice.nodes",
                "nodes",
                "Files and directories",
                () -> cell.get().nodes());
        register.gauge(
                "lockservice.locks",
                "locks",
                "Locks that are held or waited for",
                () -> cell.get().locks());
        register.gauge(
                "lockservice.lock.oldest.held",
                MeterRegistrar.SECONDS,
                "Age of the oldest hold, counted at most from this replica's start. An election's lock grows old, so do not alert on this",
                () -> replica.get().locks().oldestMs() / MS_PER_SECOND);
        register.gauge(
                "lockservice.lock.oldest.blocking",
                MeterRegistrar.SECONDS,
                "Age of the oldest hold among the locks that have refused or queued a new request in the last ten minutes",
                () -> replica.get().locks().blockingMs() / MS_PER_SECOND);
        register.gauge(
                "lockservice.lock.longest.queue",
                "waiters",
                "The most sessions that wait for one lock",
                () -> replica.get().locks().longestQueue());
        register.gauge(
                "lockservice.copies",
                "copies",
                "Cache entries that clients may hold. Only the leader counts them",
                () -> replica.get().duties().cacheEntries());
        register.gauge(
                "lockservice.writes.waiting",
                "writes",
                "Writes that wait until clients have invalidated cache entries. Only the leader counts them",
                () -> replica.get().duties().waitingWrites());
        register.gauge(
                "lockservice.leases.stretched",
                MeterRegistrar.BOOLEAN,
                "1 if leases may be longer than their sessions asked for, because a leader of version 1 was overloaded",
                () -> MeterRegistrar.number(replica.get().duties().leasesStretched()));
        addHiccups(register, () -> replica.get().hiccups());
    }

    private static void addHiccups(MeterRegistrar register, Supplier<ReplicaStatus.Hiccups> hiccups) {
        register.counter(
                "lockservice.late.steps",
                "steps",
                "Steps of this replica that began 250 ms or more too late, because its process was paused or busy",
                () -> hiccups.get().lateSteps());
        register.counter(
                "lockservice.late",
                MeterRegistrar.SECONDS,
                "The time by which the late steps of this replica were late",
                () -> MeterRegistrar.seconds(hiccups.get().lateNanos()));
        register.counter(
                "lockservice.dropped.writes",
                "writes",
                "Forwarded writes that this leader dropped after a pause longer than paxos.leaseMs. Their replicas send them again",
                () -> hiccups.get().droppedWrites());
    }

    static boolean isLeader(ReplicaStatus status) {
        return status.role().equals(LEADER);
    }

    private static double seconds(long ms) {
        return ms < 0 ? Double.NaN : ms / MS_PER_SECOND;
    }

    private static double tolerance(Reply.CellState cell) {
        return cell.faultTolerance() == Reply.CellState.UNKNOWN_TOLERANCE ? Double.NaN : cell.faultTolerance();
    }

    private static double ofLevel(Reply.CellState cell, ToIntFunction<Reply.CellLevel> number) {
        Reply.CellLevel level = cell.level();
        return level == null ? Double.NaN : number.applyAsInt(level);
    }

    private static double voters(Reply.CellState cell) {
        return cell.replicas().stream().filter(Reply.ReplicaState::votes).count();
    }
}
