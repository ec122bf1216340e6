package io.lockservice.server.driver;

import io.lockservice.replica.ReplicaStatus;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;

/** Logs each change of leader, as one replica sees it. The line that ends a leadership has the reason. Not thread-safe. */
final class LeaderLog {
    private static final Logger LOG = System.getLogger(LeaderLog.class.getName());

    private final int self;
    private int leader;

    LeaderLog(int self) {
        this.self = self;
    }

    /** Logs a line if the leader in {@code status} is another one than the last time. */
    void update(ReplicaStatus status) {
        int before = leader;
        leader = status.leader();
        if (leader == before) {
            return;
        }
        String reason = status.hiccups().leaderChangeReason();
        String because = before == 0 || reason.isEmpty() ? "" : ", because " + reason;
        if (leader == self) {
            LOG.log(Level.INFO, "replica {0}: is the leader of the cell{1}", self, because);
        } else if (leader != 0) {
            LOG.log(Level.INFO, "replica {0}: follows replica {1}{2}", self, leader, because);
        } else if (before == self) {
            LOG.log(Level.INFO, "replica {0}: lost leadership{1}", self, because);
        } else {
            LOG.log(
                    Level.INFO,
                    "replica {0}: replica {1} lost leadership{2}. No other leader is known yet",
                    self,
                    before,
                    because);
        }
    }
}
