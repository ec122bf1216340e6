package io.lockservice.client.released;

import io.lockservice.Endpoint;
import io.lockservice.Hold;
import io.lockservice.LockBusyException;
import io.lockservice.LockService;
import io.lockservice.Registration;
import io.lockservice.Subscription;
import io.lockservice.VersionMismatchException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/** A program for the {@link LockService} of version 9. It fails if it sees anything but what it saw then. Do not adapt it to a change. */
public final class ReleasedService {
    private static final String LOCK = "/ls/local/released-service/job";
    private static final String FILE = "/ls/local/released-service/setting";

    private ReleasedService() {}

    public static void main(String[] urls) throws InterruptedException {
        try (LockService cell =
                        LockService.builder().urls(urls).name("released").connect();
                LockService rival = LockService.connect(urls)) {
            files(cell);
            locks(cell, rival);
            Registration registration = cell.register("released-service", Endpoint.of("a", "127.0.0.1", 8080));
            expect("127.0.0.1:8080", rival.resolve("released-service").get(0).hostAndPort());
            registration.close();
            expect(true, cell.delete(FILE));
        }
    }

    private static void files(LockService cell) throws InterruptedException {
        String first = cell.write(FILE, "first");
        BlockingQueue<String> seen = new LinkedBlockingQueue<>();
        Subscription watch =
                cell.watch(FILE, file -> seen.add(file.orElseThrow().text()));
        expect("first", seen.take());
        cell.transaction().ifVersion(FILE, first).write(FILE, "second").commit();
        expect("second", seen.take());
        watch.close();
        try {
            cell.transaction().ifVersion(FILE, first).delete(FILE).commit();
            throw new AssertionError("the cell accepted an old version");
        } catch (VersionMismatchException refused) {
            expect(List.of("setting"), cell.list("/ls/local/released-service"));
        }
    }

    private static void locks(LockService cell, LockService rival) throws InterruptedException {
        long token;
        try (Hold hold = cell.lock(LOCK)) {
            token = hold.token();
            cell.transaction().fencedBy(hold).write(FILE, "fenced").commit();
            expect("fenced", rival.async().read(FILE).join().orElseThrow().text());
            try {
                throw new AssertionError("a second holder: " + rival.tryLock(LOCK, Duration.ZERO));
            } catch (LockBusyException busy) {
                expect(true, hold.isHeld());
            }
        }
        cell.elect(LOCK, hold -> {
            expect(true, hold.token() > token);
            expect(hold.token(), rival.leader(LOCK).orElseThrow().token());
        });
    }

    private static void expect(Object then, Object now) {
        if (!then.equals(now)) {
            throw new AssertionError("the release gave " + then + ", but this gives " + now);
        }
    }
}
