package io.lockservice.client.example;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.election.ElectionOptions;
import io.lockservice.client.election.LeaderLatch;
import io.lockservice.client.election.Leadership;

/** The program of docs/using/full-client/elections.md. */
class LeadOnce {
    void main(String[] urls) throws InterruptedException {
        try (LockServiceClient client = LockServiceClient.connect(urls)) {
            LeaderLatch latch = LeaderLatch.of(client, "/ls/local/app/leader", ElectionOptions.named("host-a"));
            latch.start();
            Leadership leadership = latch.awaitLeadership();
            IO.println("I lead, with token " + leadership.token());
        }
    }
}
