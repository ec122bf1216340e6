package io.lockservice.client.example;

import io.lockservice.CellFile;
import io.lockservice.Hold;
import io.lockservice.LockOption;
import io.lockservice.LockService;
import io.lockservice.WriteOption;
import java.time.Duration;

/** The service of docs/using/java.md. */
class Counter {
    static final String POSITION = "/ls/local/app/position";

    public static void main(String[] urls) throws InterruptedException {
        LockService cell = LockService.connect(urls);
        Runtime.getRuntime().addShutdownHook(new Thread(cell::close));
        cell.elect("/ls/local/app/leader", hold -> lead(cell, hold), LockOption.retryOnError());
    }

    static void lead(LockService cell, Hold hold) throws InterruptedException {
        long position = Long.parseLong(cell.read(POSITION).map(CellFile::text).orElse("0"));
        System.out.println("leads from " + position);
        try {
            while (!hold.waitLost(Duration.ofMillis(500))) {
                System.out.println("sends record " + position);
                position++;
            }
        } finally {
            cell.write(POSITION, Long.toString(position), WriteOption.fencedBy(hold));
            System.out.println("saved " + position);
        }
    }
}
