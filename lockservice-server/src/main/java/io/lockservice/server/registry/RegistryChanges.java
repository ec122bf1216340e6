package io.lockservice.server.registry;

import io.lockservice.api.Name;
import io.lockservice.api.NamedAcls;
import io.lockservice.cell.table.NodeObserver;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;

/** Collects what the current step of the replica changes for the registry. Not thread-safe. */
final class RegistryChanges implements NodeObserver {
    private Step step = new Step();

    static final class Step {
        /** Registrations and marks. */
        final Set<Name> files = new LinkedHashSet<>();

        /** Those of {@link #files} whose session has expired. */
        final Set<Name> expired = new HashSet<>();

        /** The directories of services. */
        final Set<Name> directories = new LinkedHashSet<>();

        /** Those of {@link #directories} that have another ACL. */
        final Set<Name> withOtherAcl = new LinkedHashSet<>();

        /** Whether an ACL file, or the ACL of the directory of all services, has changed. */
        boolean hasSharedAcl;

        boolean isReplaced;

        boolean isEmpty() {
            return files.isEmpty() && directories.isEmpty() && !hasSharedAcl && !isReplaced;
        }
    }

    @Override
    public void changed(Name name, boolean hasOtherAcl) {
        int depth = name.isIn(Name.SERVICES) ? name.depth() : 0;
        if (depth == RegistryFiles.INSTANCE_DEPTH) {
            step.files.add(name);
        } else if (depth == RegistryFiles.SERVICE_DEPTH) {
            step.directories.add(name);
            if (hasOtherAcl) {
                step.withOtherAcl.add(name);
            }
        } else if (name.isIn(NamedAcls.DIRECTORY) || (depth == 1 && hasOtherAcl)) {
            step.hasSharedAcl = true;
        }
    }

    @Override
    public void expired(Name name) {
        if (name.isIn(Name.SERVICES) && name.depth() == RegistryFiles.INSTANCE_DEPTH) {
            step.files.add(name);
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
