package io.lockservice.client.service;

import static io.lockservice.process.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.CellObserver;
import io.lockservice.Endpoint;
import io.lockservice.Hold;
import io.lockservice.InstanceOption;
import io.lockservice.Leader;
import io.lockservice.LockLostException;
import io.lockservice.LockOption;
import io.lockservice.LockService;
import io.lockservice.Registration;
import io.lockservice.Shards;
import io.lockservice.WriteOption;
import io.lockservice.client.Session;
import io.lockservice.client.SessionListener;
import io.lockservice.client.service.ServiceFixture.Background;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Waits for permits and several locks, shards, watches and statuses through faults and a close. */
@Tag("long")
class ViewsTest extends ServiceFixture {
    private static final LockOption ONE = LockOption.permits(1);

    @Test
    void allSurviveLostSessionsAndARestart() throws Exception {
        AtomicReference<Set<String>> files = new AtomicReference<>();
        AtomicReference<Optional<Leader>> leader = new AtomicReference<>();
        AtomicBoolean connected = new AtomicBoolean();
        own.observe(new CellObserver() {
            @Override
            public void connected(boolean isConnected) {
                connected.set(isConnected);
            }
        });
        own.watchDirectory(name + "-files", all -> files.set(all.keySet()));
        own.watchLeader(name, leader::set);
        Registration instance =
                own.register("views", Endpoint.of("a", "127.0.0.1", 1), InstanceOption.down("starting"));
        assertEquals(List.of(), other.resolve("views"));
        Shards shards = own.ownShards(name + "-shards", 2, (shard, hold) -> {});
        List<Hold> ofOther = List.of(other.lock(name), other.lock(name + "-permits", ONE));
        CompletableFuture<Hold> permit = own.async().requestLock(name + "-permits", ONE);
        CompletableFuture<Hold> both = own.async().requestLocks(List.of(name, name + "2"));
        awaitWaiters(1);
        Hold before = until("all shards are owned", shards::owned, owned -> owned.size() == 2)
                .values()
                .iterator()
                .next();
        until("the client is connected", connected::get);

        List.copyOf(client.sessions()).forEach(cell::expire);
        before.waitLost();
        cell.stop(1);
        var _ = instance.reportUp();
        until("the outage is reported", () -> !connected.get());
        cell.restart(1);
        cell.awaitReady();

        ofOther.forEach(Hold::close);
        other.write(name + "-files/a/b", "");
        try (Hold ofPermit = permit.get();
                Hold ofBoth = both.get()) {
            until(
                    "the leader is known",
                    () -> Optional.of("own")
                            .equals(Objects.requireNonNull(leader.get()).map(Leader::client)));
            assertTrue(ofPermit.isHeld() && ofBoth.isHeld());
        }
        until("nobody leads", () -> Optional.empty().equals(leader.get()));
        until("the file is known", () -> Set.of("a/b").equals(files.get()));
        until("the shards are back", () -> shards.owned().size() == 2);
        until("the instance is up", () -> other.resolve("views").size() == 1);
        until("the client is connected again", connected::get);
        instance.drain("stopping").get();
        assertEquals(List.of(), other.resolve("views"));
    }

    @Test
    void shardsMoveAfterTheLastWriteOfTheirOwner() throws Exception {
        Shards first = own.ownShards(name, 4, (shard, hold) -> {
            hold.waitLost();
            own.write(name + "-saved/" + shard, "last", WriteOption.fencedBy(hold));
        });
        until("the first owns all", () -> first.owned().size() == 4);
        assertEquals("shards-differ", codeOf(() -> other.ownShards(name, 5, (shard, hold) -> {})));
        other.write(name + "-file", "text");
        assertEquals("not-a-directory", codeOf(() -> other.ownShards(name + "-file", 4, (shard, hold) -> {})));
        BlockingQueue<Boolean> found = new LinkedBlockingQueue<>();
        Shards second = other.ownShards(
                name,
                4,
                (shard, hold) -> found.add(other.read(name + "-saved/" + shard).isPresent()));
        assertEquals(List.of(true, true), List.of(found.take(), found.take()));
        assertEquals(2, first.owned().size());
        client.close();
        assertEquals(List.of(true, true), List.of(found.take(), found.take()));
        second.setWeight(0).get();
        assertEquals(Map.of(), second.owned());
    }

    @Test
    void aShardIsTakenAgainAfterItsWorkHasFailedOrClosedTheHold() throws Exception {
        AtomicInteger terms = new AtomicInteger();
        own.ownShards(name, 1, (shard, hold) -> {
            switch (terms.incrementAndGet()) {
                case 1 -> throw new IllegalStateException("a bad record");
                case 2 -> hold.close();
                default -> hold.waitLost();
            }
        });
        until("the third term has begun", () -> terms.get() == 3);
    }

    @Test
    void aCloseKeepsPermitsAndSeveralLocksUntilTheirWorkHasEnded() throws Exception {
        List<Hold> holds = List.of(own.lock(name + "-permits", ONE), own.lockAll(List.of(name, name + "2")));
        Background<Boolean> close = closing(own);
        for (Hold each : holds) {
            each.waitLost();
            own.write(name + "-last", "", WriteOption.fencedBy(each));
            assertThrows(LockLostException.class, each::close);
        }
        close.result.get();
        other.tryLock(name + "-permits", Duration.ZERO, ONE).close();
        other.tryLockAll(List.of(name, name + "2"), Duration.ZERO).close();
    }

    @Test
    void anOwnerThatStopsInOrderKeepsItsShardBeyondItsLease() throws Exception {
        LockService brief = withLease(Duration.ofSeconds(4));
        CountDownLatch renewals = new CountDownLatch(6);
        Shards shards = brief.ownShards(name, 1, (shard, hold) -> {
            hold.waitLost();
            client.sessions().iterator().next().addListener(new SessionListener() {
                @Override
                public void renewed(Session session) {
                    renewals.countDown();
                }
            });
            renewals.await();
            brief.write(name + "-saved", "", WriteOption.fencedBy(hold));
        });
        until("the shard is owned", () -> shards.owned().size() == 1);
        shards.setWeight(0).get();
        assertTrue(other.read(name + "-saved").isPresent());
    }

    @Test
    void theCellChecksAnInstance() throws Exception {
        Endpoint replica =
                Endpoint.of("a", "127.0.0.1", URI.create(cell.urls()[0]).getPort());
        own.register("checked", replica, InstanceOption.httpCheck("/health/live"));
        own.register("failing", replica, InstanceOption.httpCheck("/missing"));
        until("the check passes", () -> other.resolve("checked").size() == 1);
        assertEquals(List.of(), other.resolve("failing"));
        assertEquals(
                "bad-request", codeOf(() -> own.register("wrong", replica, InstanceOption.check(Map.of("udp", true)))));
    }
}
