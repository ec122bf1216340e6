package io.lockservice.client.example;

import io.lockservice.LockService;
import java.time.Duration;

/** The program of the README. The test of a release runs it too, and needs its message and its end. */
class Scheduler {
    void main(String[] urls) throws Exception {
        try (var cell = LockService.connect(urls)) {
            cell.elect("/ls/local/app/scheduler", hold -> {
                IO.println("Elected: I hold the lock, with token " + hold.token());
                hold.waitLost(Duration.ofSeconds(10));
            });
        }
    }
}
