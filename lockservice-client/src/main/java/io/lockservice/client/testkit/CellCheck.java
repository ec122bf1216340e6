package io.lockservice.client.testkit;

import io.lockservice.client.LockServiceClient;
import io.lockservice.server.ReplicaServer;
import java.util.List;

/** Examines a cell after faults of its replicas. Only the tests of this project provide one, through {@link java.util.ServiceLoader}. */
interface CellCheck {
    /** Gets the replicas that run and are not paused, and the clients that can reach a majority. Throws if something is wrong. */
    void check(List<ReplicaServer> replicas, List<LockServiceClient> clients);
}
