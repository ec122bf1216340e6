package io.lockservice.server.driver;

import io.lockservice.api.Reply;
import io.lockservice.replica.ReplicaStatus;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Logs the members that this replica refuses and, while it is the leader, the cluster version and what holds it back. Not thread-safe. */
final class VersionLog {
    private static final Logger LOG = System.getLogger(VersionLog.class.getName());

    private final int self;
    private Reply.@Nullable CellLevel seen;
    private boolean led;
    private String logged = "";
    private List<String> refusals = List.of();

    VersionLog(int self) {
        this.self = self;
    }

    /** Logs what has changed since the last time. */
    void update(ReplicaStatus status) {
        Reply.CellLevel now = status.cell().level();
        boolean leads = status.leader() == self && status.ready();
        if (now == null || (now.equals(seen) && leads == led)) {
            return;
        }
        seen = now;
        led = leads;
        if (leads) {
            logLevel(now);
        }
        logRefusals(now);
    }

    private void logLevel(Reply.CellLevel now) {
        String line = "the cluster version (level) is " + now.level()
                + (now.heldBack().isEmpty() ? "" : ": " + now.heldBack());
        if (!line.equals(logged)) {
            logged = line;
            LOG.log(Level.INFO, "replica {0}: {1}", self, line);
        }
    }

    private void logRefusals(Reply.CellLevel now) {
        List<String> before = refusals;
        refusals = now.members().stream().map(Reply.MemberVersion::refusal).toList();
        refusals.stream()
                .filter(each -> !each.isEmpty() && !before.contains(each))
                .forEach(each -> LOG.log(Level.WARNING, "replica {0}: {1}", self, each));
    }
}
