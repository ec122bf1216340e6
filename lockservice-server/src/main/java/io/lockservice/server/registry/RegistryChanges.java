package io.lockservice.server.registry;

import io.lockservice.api.LeaderMarks;
import io.lockservice.api.Name;
import io.lockservice.api.NamedAcls;
import io.lockservice.cell.table.NodeObserver;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/** Collects what the current step of the replica changes for the registry. Not thread-safe. */
final class RegistryChanges implements NodeObserver {
    /** Changes of one file that are closer together than this count as a single change. */
    private static final long SAME_CHANGE_MS = 1_000;

    private final LongSupplier cellTimeMs;
    private final Predicate<Name> isLockOfMark;
    private Step step = new Step();

    /** {@code isLockOfMark} tells whether a leader mark depends on the lock of a node. It must not read the state. */
    RegistryChanges(LongSupplier cellTimeMs, Predicate<Name> isLockOfMark) {
        this.isLockOfMark = isLockOfMark;
        this.cellTimeMs = cellTimeMs;
    }

    static final class Step {
        /** Registrations and marks, each with the time of its last change, in the order of those changes. */
        final Map<Name, Long> files = new LinkedHashMap<>();

        /** When a file last changed for a second time, or 0. A replica that catches up applies hours of changes in one step. */
        long overwrittenMs;

        /** Those of {@link #files} whose session has expired. */
        final Set<Name> expired = new HashSet<>();

        /** The directories of services. */
        final Set<Name> directories = new LinkedHashSet<>();

        /** Those of {@link #directories} that have another ACL. */
        final Set<Name> withOtherAcl = new LinkedHashSet<>();

        /** The files of leader marks, each with the number of its changes. */
        final Map<Name, Integer> leaderMarks = new LinkedHashMap<>();

        /** The nodes on whose locks leader marks depend. */
        final Set<Name> locks = new LinkedHashSet<>();

        /** Whether an ACL file, or the ACL of the directory of all services, has changed. */
        boolean hasSharedAcl;

        boolean isReplaced;

        boolean isEmpty() {
            return files.isEmpty()
                    && directories.isEmpty()
                    && leaderMarks.isEmpty()
                    && locks.isEmpty()
                    && !hasSharedAcl
                    && !isReplaced;
        }
    }

    @Override
    public void changed(Name name, boolean hasOtherAcl) {
        if (isLockOfMark.test(name)) {
            step.locks.add(name);
        }
        int depth = name.isIn(Name.SERVICES) ? name.depth() : 0;
        if (depth == RegistryFiles.INSTANCE_DEPTH && !LeaderMarks.isDirectory(name)) {
            long nowMs = cellTimeMs.getAsLong();
            Long earlierMs = step.files.remove(name);
            step.files.put(name, nowMs);
            if (earlierMs != null && nowMs - earlierMs >= SAME_CHANGE_MS) {
                step.overwrittenMs = nowMs;
            }
        } else if (depth == RegistryFiles.SERVICE_DEPTH) {
            step.directories.add(name);
            if (hasOtherAcl) {
                step.withOtherAcl.add(name);
            }
        } else if (depth > RegistryFiles.INSTANCE_DEPTH && LeaderMarks.isMark(name)) {
            step.leaderMarks.merge(name, 1, Integer::sum);
        } else if (name.isIn(NamedAcls.DIRECTORY) || (depth == 1 && hasOtherAcl)) {
            step.hasSharedAcl = true;
        }
    }

    @Override
    public void expired(Name name) {
        if (name.isIn(Name.SERVICES) && name.depth() == RegistryFiles.INSTANCE_DEPTH) {
            changed(name, false);
            step.expired.add(name);
        }
    }

    @Override
    public void replaced() {
        step.isReplaced = true;
    }

    /** The changes since the last call. */
    Step take() {
        Step taken = step;
        // Most steps change nothing here.
        step = taken.isEmpty() ? taken : new Step();
        return taken;
    }
}
