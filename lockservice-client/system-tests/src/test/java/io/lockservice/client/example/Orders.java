package io.lockservice.client.example;

import io.lockservice.Hold;
import io.lockservice.LockService;

/** The program of docs/using/java.md. */
class Orders {
    void main(String[] urls) throws InterruptedException {
        try (LockService cell = LockService.connect(urls)) {
            try (Hold hold = cell.lock("/ls/local/app/nightly")) {
                IO.println("I hold the lock, with token " + hold.token());
            }
            // The examples of this page fit in here.
        }
    }
}
