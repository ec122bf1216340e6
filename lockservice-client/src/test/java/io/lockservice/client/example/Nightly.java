package io.lockservice.client.example;

import io.lockservice.LockService;

/** The first program in the README. */
class Nightly {
    public static void main(String[] urls) throws InterruptedException {
        try (var cell = LockService.connect(urls);
                var hold = cell.lock("/ls/local/app/nightly")) {
            System.out.println("I hold the lock, with token " + hold.token());
        }
    }
}
