package io.lockservice.client.example;

import io.lockservice.Hold;
import io.lockservice.LockOption;
import io.lockservice.LockService;
import java.time.Duration;

final class ElectionExample {
    public static void main(String[] urls) throws InterruptedException {
        LockService cell = LockService.connect(urls);
        Runtime.getRuntime().addShutdownHook(new Thread(cell::close));
        cell.elect("/ls/local/example/leader", ElectionExample::lead, LockOption.retryOnError());
    }

    static void lead(Hold hold) throws InterruptedException {
        do {
            System.out.println("I lead with token " + hold.token());
        } while (!hold.waitLost(Duration.ofSeconds(5)));
        System.out.println("stopped");
    }
}
