package io.lockservice.client.example;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.Session;
import io.lockservice.client.SessionOptions;
import io.lockservice.client.coordination.DistributedSemaphore;
import io.lockservice.client.coordination.PermitOptions;
import io.lockservice.client.lock.HeldLock;

/** The program of docs/using/full-client/coordination.md. */
class LimitedImport {
    void main(String[] urls) throws Exception {
        try (LockServiceClient client = LockServiceClient.connect(urls)) {
            Session session = client.openSession(SessionOptions.named("host-a")).await();
            DistributedSemaphore imports = DistributedSemaphore.of(session, "/ls/local/app/imports", 5);
            try (HeldLock permit = imports.request(PermitOptions.defaults()).await()) {
                IO.println("I import, with token " + permit.token());
            }
        }
    }
}
