package io.lockservice.server.security;

import io.lockservice.api.Reply;
import io.lockservice.replica.ReplicaStatus;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;

/** Warns once after each start if a cell authenticates its callers, but has no strict ACLs. Not thread-safe. */
public final class StrictAclsWarning {
    private static final Logger LOG = System.getLogger(StrictAclsWarning.class.getName());

    private boolean isDue;
    private boolean wasReady;

    /** The warning for a cell with these callers. */
    public StrictAclsWarning(Authenticator callers) {
        isDue = callers.acceptsCredentials();
    }

    /** Call it about once a second. Only a replica that has caught up knows the answer, and its view of the cell lags a little. */
    public void update(ReplicaStatus status) {
        Reply.CellLevel level = status.cell().level();
        boolean knows = wasReady && status.ready();
        wasReady = status.ready();
        if (isDue && knows && level != null && !level.closed()) {
            isDue = false;
            LOG.log(Level.WARNING, AclReport.NOT_STRICT);
        }
    }
}
