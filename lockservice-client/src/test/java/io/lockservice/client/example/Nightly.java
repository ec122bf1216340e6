package io.lockservice.client.example;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.SessionOptions;
import io.lockservice.client.threadlock.ThreadLocks;

/** The first program in the README. */
class Nightly {
    public static void main(String[] urls) {
        try (var client = LockServiceClient.connect(urls)) {
            var lock = ThreadLocks.with(client, SessionOptions.named("nightly")).lock("/ls/local/app/nightly");
            try (var held = lock.hold()) {
                System.out.println("I hold the lock, with token " + held.token());
            }
        }
    }
}
