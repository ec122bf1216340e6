package io.lockservice.server.caching;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.server.contract.Answer;
import io.lockservice.server.contract.ContractCell;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/**
 * "The Chubby lock service for loosely-coupled distributed systems" (Burrows, OSDI 2006), section 2.7 on caching, and what
 * sections 2.8 and 2.9 add to it. Each test covers one statement of the paper, in its order. A comment says where lockservice
 * differs on purpose. The tests of the Java client cover what a client does with its copies, such as dropping them when its
 * lease ends.
 */
final class ChubbyCachingTest extends CachingTest {
    // 2.7 Caching

    @Test
    void contentMetadataAndAbsenceCanBeCached() {
        // 2.7: clients cache data, metadata, and that a file does not exist. Here a session declares when it is opened
        // that it caches (docs/adr/0011-the-leader-tracks-cache-entries.md).
        String session = caching();
        String file = cachedFile(session);
        assertEquals(printed(file), keeps(node(file), session).json().getString("name"));
        assertEquals("404 no-such-node", keeps(node(unique("absent")), session).outcome());
    }

    @Test
    void everyReplicaReturnsAnAcknowledgedWrite() {
        // 2.7: the cache is write-through: a write goes to the cell, and every later read sees it.
        String writer = caching();
        String file = cachedFile(writer);
        done(begin("PUT", file(file), "new", as(writer)));
        for (int replica = 1; replica <= ContractCell.REPLICAS; replica++) {
            Answer read = ContractCell.await(cell.begin(replica, "GET", file(file), new byte[0]));
            assertEquals("new", read.text());
        }
    }

    @Test
    void onlySessionsWithACopyAreNotified() {
        // 2.7: the master knows who may have a copy, and sends invalidations only to these clients.
        String session = caching();
        String file = cachedFile(session);
        String other = caching();
        String others = cachedFile(other);
        waitsFor(beginWrite(file, "new"), List.of(session), file);
        assertEquals(List.of(), toDrop(other));
        waitsFor(beginWrite(others, "new"), List.of(other), others);
        assertEquals(List.of(), toDrop(session));
    }

    @Test
    void nobodySeesNewContentWhileAnOldCopyMayBeUsed() {
        // 2.7: as long as one client may use its old copy, no client sees newer content.
        String session = caching();
        String file = cachedFile(session);
        CompletableFuture<Answer> write = beginWrite(file, "new");
        isToldToDrop(session, file);
        for (int replica = 1; replica <= ContractCell.REPLICAS; replica++) {
            Answer read = ContractCell.await(cell.begin(replica, "GET", file(file), new byte[0]));
            assertEquals("old", read.text());
        }
        takesIn(session);
        done(write);
    }

    @Test
    void aChangeWaitsForAllSessionsWithACopy() {
        // 2.7: this applies to changes of data and of metadata. Acquiring a lock changes metadata.
        List<String> sessions = List.of(caching(), caching());
        String file = cachedFile(sessions.get(0));
        keeps(node(file), sessions.get(1));
        waitsFor(beginWrite(file, "new"), sessions, file);
        sessions.forEach(session -> keeps(node(file), session));
        waitsFor(begin("PUT", lock(file), "", as(open()), PATIENTLY), sessions, file);
    }

    @Test
    void aWaitingKeepAliveReturnsAnInvalidationAtOnce() {
        // 2.7 and 2.8: replies to KeepAlives carry invalidations, and come early if there are any.
        String session = caching();
        String file = cachedFile(session);
        CompletableFuture<Answer> blocked =
                begin("POST", session(session) + "/keepalive", "{\"ack\":0,\"waitMs\":60000}");
        CompletableFuture<Answer> write = beginWrite(file, "new");
        assertEquals(
                List.of("invalidate"),
                besideLeaders(ContractCell.await(blocked).list("events")).stream()
                        .map(event -> event.getString("type"))
                        .toList());
        takesIn(session);
        done(write);
    }

    @Test
    void aKeepAliveAcknowledgesAnInvalidation() {
        // 2.7: a client drops its copy, and acknowledges with its next KeepAlive. Here it sends the number of the last
        // event that it has processed (docs/adr/0010-session-events-are-replicated.md), so that a
        // keep-alive that crossed the invalidation on its way acknowledges nothing.
        String session = caching();
        String file = cachedFile(session);
        CompletableFuture<Answer> write = beginWrite(file, "new");
        isToldToDrop(session, file);
        send("POST", session(session) + "/keepalive", "{\"ack\":0}");
        assertEquals("old", get(file(file)).text());
        assertFalse(write.isDone());
        takesIn(session);
        done(write);
    }

    @Test
    void aChangeWaitsNoLongerThanTheLeaseOfAReader() {
        // 2.7: the change also proceeds if the lease of the client's cache has expired. Here that is the lease of the
        // session.
        long openedNanos = System.nanoTime();
        String file = cachedFile(caching(1_000));
        done(beginWrite(file, "new"));
        assertElapsed(1_000, openedNanos);
    }

    @Test
    void aWriteInvalidatesEachCopyOnce() {
        // 2.7: nobody can cache the node again before all invalidations are acknowledged.
        List<String> sessions = List.of(caching(), caching());
        String file = cachedFile(sessions.get(0));
        keeps(file(file), sessions.get(1));
        CompletableFuture<Answer> write = beginWrite(file, "new");
        sessions.forEach(session -> isToldToDrop(session, file));
        takesIn(sessions.get(0));
        assertEquals("false", cacheable(read(file(file), sessions.get(0))));
        assertFalse(write.isDone());
        takesIn(sessions.get(1));
        done(write);
        sessions.forEach(session -> assertEquals(List.of(), toDrop(session)));
    }

    @Test
    void readsDoNotWaitForInvalidations() {
        // 2.7: reads never wait, not even for outstanding invalidations.
        String session = caching();
        String file = cachedFile(session);
        CompletableFuture<Answer> write = beginWrite(file, "new");
        isToldToDrop(session, file);
        for (String read : List.of(file(file), node(file), node(file) + "?content=true")) {
            assertEquals(200, get(read).status());
            assertEquals(200, read(read, session).status());
        }
        assertFalse(write.isDone());
        takesIn(session);
        done(write);
    }

    @Test
    void aReaderIsNotNotifiedOfLaterChanges() {
        // 2.7: copies are invalidated and never updated. Otherwise a client that once read a file would get all its
        // later changes.
        String session = caching();
        String file = cachedFile(session);
        CompletableFuture<Answer> write = beginWrite(file, "new");
        isToldToDrop(session, file);
        assertEquals(
                Set.of("seq", "type", "name"),
                besideLeaders(told(session)).get(0).fieldNames());
        takesIn(session);
        done(write);
        done(beginWrite(file, "newer"));
        assertEquals(List.of(), toDrop(session));
    }

    @Test
    void aHolderLearnsThatAnotherSessionWantsItsLock() {
        // 2.7: a client can keep a lock for longer than it needs it, because an event says if another client wants it.
        String lock = unique("cached");
        write(lock, "");
        String session = caching();
        JsonArray events = new JsonArray().add("lock-requested");
        JsonArray modes = new JsonArray().add("lock");
        String handle =
                handle(lock, session, new JsonObject().put("modes", modes).put("events", events));
        assertEquals(200, through(handle, "PUT locks", lock).status());
        CompletableFuture<Answer> wanted = begin("PUT", lock(lock), "{\"waitMs\":30000}", as(open()));
        until("it is told", () -> typesTold(session).contains("lock-requested"));
        send("DELETE", lock(lock), "", as(session));
        done(wanted);
    }

    // 2.8 Sessions and KeepAlives

    @Test
    void copiesStayValidWhileTheSessionIsAlive() {
        // 2.8: the cell does not invalidate copies without a reason.
        String session = caching();
        cachedFile(session);
        for (int turn = 0; turn < 3; turn++) {
            assertEquals(List.of(), toDrop(session));
        }
    }

    // 2.9 Fail-overs

    @Test
    void aNewLeaderMakesSessionsDropAllCopies() {
        // 2.9, step 5: clients may have missed invalidations. The new master does not know who has copies, so it
        // assumes that every caching session has a copy of every node.
        String session = caching();
        String file = cachedFile(session);
        moveLeader();
        CompletableFuture<Answer> write = beginWrite(file, "new");
        isToldOfANewLeader(session);
        assertEquals(List.of(), toDrop(session), "it has to drop everything");
        assertFalse(write.isDone());
        takesIn(session);
        done(write);
    }

    @Test
    void aNewLeaderDelaysOnlyWrites() {
        // 2.9, step 6: before any operation, a new master waits until every session has acknowledged the fail-over
        // event. Here only writes wait, and only for sessions that cache
        // (docs/adr/0011-the-leader-tracks-cache-entries.md).
        String session = caching();
        String file = cachedFile(session);
        String silent = open();
        moveLeader();
        CompletableFuture<Answer> write = beginWrite(file, "new");
        assertEquals("old", get(file(file)).text());
        assertEquals(200, get(session(silent)).status());
        String newcomer = open();
        assertEquals(200, send("POST", session(newcomer) + "/keepalive", "").status());
        assertFalse(write.isDone());
        takesIn(session);
        done(write);
        assertTrue(told(silent).size() > 0, "it has not acknowledged and is not waited for");
    }

    @Test
    void aNewLeaderDoesNotWaitForExpiredSessions() {
        // 2.9, step 6: the master also continues once such a session has expired.
        long openedNanos = System.nanoTime();
        String file = cachedFile(caching(1_000));
        moveLeader();
        done(beginWrite(file, "new"));
        assertElapsed(1_000, openedNanos);
    }

    @Test
    void sessionsCanCacheAgainUnderANewLeader() {
        // 2.9, step 7: the new master then handles all operations as usual.
        String session = caching();
        String file = cachedFile(session);
        moveLeader();
        until("it is told", () -> !told(session).isEmpty());
        takesIn(session);
        keeps(file(file), session);
        waitsFor(beginWrite(file, "new"), List.of(session), file);
    }
}
