package io.lockservice.sim.invariant;

import io.lockservice.replica.CellId;
import io.lockservice.replica.Effect;
import io.lockservice.replica.Input;
import io.lockservice.sim.cluster.Host;
import io.lockservice.sim.cluster.Observer;
import io.lockservice.sim.cluster.ProductionReplica;
import io.lockservice.wire.Feature;
import java.util.List;

/** A leader serves with an id once the cell's version has ids. The id never changes, unless a replica has gone back to a version without. */
public final class OneCellId implements Observer {
    private CellId first = CellId.NONE;
    private boolean mayChange;

    @Override
    public void stepped(Host host, List<Input> inputs, List<Effect> effects) {
        if (!Feature.CELL_IDS.isKnownTo(host.version())) {
            mayChange |= first.isKnown();
        } else if (host.subject() instanceof ProductionReplica running
                && running.holdsLease(host.localNow())
                && running.replica().state().level().has(Feature.CELL_IDS)) {
            CellId id = running.cellId();
            first = first.isKnown() ? first : id;
            Violation.unless(
                    id.isKnown() && (mayChange || id.equals(first)),
                    OneCellId.class,
                    "replica %d serves with the id %s, and the first one was %s",
                    host.id(),
                    id,
                    first);
        }
    }
}
