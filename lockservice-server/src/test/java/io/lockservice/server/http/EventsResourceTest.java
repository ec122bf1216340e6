package io.lockservice.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.Answer;
import io.lockservice.api.Name;
import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.event.Event;
import io.lockservice.api.event.EventPosition;
import io.lockservice.replica.ReplicaStatus;
import io.lockservice.server.ScriptedReplica;
import io.lockservice.server.admission.Limit;
import io.lockservice.server.channel.ChannelClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class EventsResourceTest extends ResourceTest {
    private static final String EVENTS = "/v1/events?name=/ls/local/app";
    private static final String STREAM = "Accept: text/event-stream";
    private static final String JSON = "Accept: application/json";
    private static final Name APP = Name.parse("/ls/paris/app", "paris");

    private static final Event CHANGED =
            new Event(43, 2, Event.Type.LOCK_ACQUIRED, "/ls/paris/app", null, "s1", 9, null, 0, null, null);
    private static final Event EXPIRED =
            new Event(44, 1, Event.Type.SESSION_EXPIRED, null, null, "s2", 0, null, 0, null, null);

    @Test
    void aStreamStartsWithItsRevisionAndContinuesWithEvents() throws IOException {
        replica.keepSilent();
        try (Wire wire = server.connect()) {
            wire.send(Wire.request("GET", EVENTS + "&recursive=true&since=42", new byte[0], STREAM));
            ScriptedReplica.Asked first = replica.next();
            assertEquals(Long.MAX_VALUE, first.maxStaleMs(), "from this replica's own state");
            assertEquals(read(true, EventPosition.after(42)), first.call().request());
            answer(first, 42, true);
            Wire.Response head = wire.read(false);
            assertEquals(200, head.status());
            assertEquals("text/event-stream", head.header("Content-Type"));
            assertEquals("no-cache", head.header("Cache-Control"));
            assertEquals("42", head.header("Lockservice-Revision"));
            assertEquals("event: ready\ndata: {\"revision\":42}\n\n", wire.readChunk());
            replica.happen();
            ScriptedReplica.Asked second = replica.next();
            assertEquals(read(true, EventPosition.after(42)), second.call().request());
            answer(second, 44, true, CHANGED, EXPIRED);
            assertEquals(
                    "id: 43-2\nevent: lock-acquired\ndata: {\"revision\":43,\"index\":2,\"type\":\"lock-acquired\","
                            + "\"name\":\"/ls/paris/app\",\"session\":\"s1\",\"token\":9}\n\n"
                            + "id: 44-1\nevent: session-expired\ndata: {\"revision\":44,\"index\":1,"
                            + "\"type\":\"session-expired\",\"session\":\"s2\"}\n\n",
                    wire.readChunk());
        }
    }

    @Test
    void withoutSinceAStreamStartsNowAndSendsAnIdToResumeFrom() throws IOException {
        replica.keepSilent();
        try (Wire wire = server.connect()) {
            wire.send(Wire.request("GET", EVENTS, new byte[0]));
            ScriptedReplica.Asked first = replica.next();
            assertEquals(read(false, null), first.call().request());
            answer(first, 42, true);
            wire.read(false);
            assertEquals("event: ready\nid: 42\ndata: {\"revision\":42}\n\n", wire.readChunk());
        }
    }

    @Test
    void theLastEventIdResumesAlsoInTheMiddleOfARevision() throws IOException {
        replica.keepSilent();
        assertEquals(
                read(false, new EventPosition(43, 2)), resumed("43-2").call().request());
        assertEquals(read(false, EventPosition.after(43)), resumed("43").call().request());
    }

    private ScriptedReplica.Asked resumed(String id) throws IOException {
        try (Wire wire = server.connect()) {
            wire.send(Wire.request("GET", EVENTS + "&since=1", new byte[0], STREAM, "Last-Event-ID: " + id));
            return replica.next();
        }
    }

    @Test
    void equalPollsShareOneReadUnlessTheReplicaHasChangedSinceItBegan() {
        replica.keepSilent();
        try (ChannelClient channel = new ChannelClient(server.url())) {
            String poll = EVENTS + "&since=42&waitMs=30000";
            List<Long> polls = List.of(channel.begin("GET", poll, null), channel.begin("GET", poll, null));
            ScriptedReplica.Asked shared = replica.next();
            channel.begin("GET", "/v1/cell", null);
            assertEquals(new Request.GetCell(), replica.next().call().request());

            replica.status(() -> new ReplicaStatus("follower", 2, true, "", 11, 11, 43, 6, ScriptedReplica.SEEN));
            channel.begin("GET", poll, null);
            assertEquals(shared.call(), replica.next().call());

            answer(shared, 43, true, CHANGED);
            channel.replies(polls)
                    .forEach(reply -> assertEquals(43, reply.json().getLong("revision")));
        }
    }

    @Test
    void aReplicaRefusesEventsWhoseContentsOnlyTheLeaderHas() {
        Reply page = new Reply.EventPage(List.of(CHANGED), EventPosition.after(43), true);
        replica.keepSilent();
        try (ChannelClient channel = new ChannelClient(server.url())) {
            long poll = channel.begin("GET", EVENTS + "&since=42&waitMs=30000&content=true", null);
            replica.next().answer().accept(new Answer(page, 43, 7, 99, 99));
            assertEquals("503 too-stale", channel.reply(poll).outcome());
        }
    }

    @Test
    void aPollWithContentsAlsoGetsWhatWasAppliedBetweenItsReadAndTheAnswer() {
        Event later = new Event(44, 1, Event.Type.CONTENT_CHANGED, "/ls/paris/app", null, null, 0, null, 0, null, null);
        replica.keepSilent();
        try (ChannelClient channel = new ChannelClient(server.url())) {
            long poll = channel.begin("GET", EVENTS + "&since=42&waitMs=30000&content=true", null);
            ScriptedReplica.Asked read = replica.next();
            replica.status(() -> new ReplicaStatus("follower", 2, true, "", 11, 11, 44, 6, ScriptedReplica.SEEN));
            replica.hasNow(new Reply.EventPage(List.of(CHANGED, later), EventPosition.after(44), true));
            Reply page = new Reply.EventPage(List.of(CHANGED), EventPosition.after(43), true);
            read.answer().accept(new Answer(page, 43, 7, 1, 2));

            assertEquals(44, channel.reply(poll).json().getLong("revision"));
        }
    }

    @Test
    void watchersGetRepliesThatTogetherExceedTheFreeMemory() throws IOException {
        Event[] events = Collections.nCopies(450, CHANGED).toArray(Event[]::new);
        List<Wire> watchers = new ArrayList<>();
        List<ScriptedReplica.Asked> reads = new ArrayList<>();
        replica.keepSilent();
        for (int i = 0; i < 100; i++) {
            watchers.add(server.connect()
                    .send(Wire.request("GET", EVENTS + i + "&since=42&waitMs=30000", new byte[0], JSON)));
            reads.add(replica.next());
        }

        server.onLoop(() -> {
            for (long free = server.admission().size(Limit.REPLY_BYTES); free > 2_000_000; free -= 100_000) {
                server.admission().connect("127.0.0.1", "slow").replies().waits(100_000);
            }
            replica.answer(call -> new Reply.EventPage(List.of(events), EventPosition.after(43), true));
            reads.forEach(read -> answer(read, 43, true, events));
        });

        for (Wire watcher : watchers) {
            try (watcher) {
                assertEquals(200, watcher.read().status());
            }
        }
    }

    @Test
    void onlyAPollTakesContentAndPush() {
        assertEquals(
                "content", server.get(EVENTS + "&content=true", STREAM).json().getString("field"));
        assertEquals("push", server.get(EVENTS + "&push=true", STREAM).json().getString("field"));
    }

    @Test
    void doesNotMissEventsThatHappenDuringARead() throws IOException {
        replica.keepSilent();
        try (Wire wire = server.connect()) {
            wire.send(Wire.request("GET", EVENTS + "&since=42", new byte[0], STREAM));
            ScriptedReplica.Asked first = replica.next();
            replica.happen();
            answer(first, 42, true);
            answer(replica.next(), 43, true, CHANGED);
            wire.read(false);
            wire.readChunk();
            assertTrue(wire.readChunk().contains("id: 43-2"));
        }
    }

    @Test
    void refusesOrEndsAStreamWhoseEventsAreNoLongerKept() throws IOException {
        Problem compacted = new Problem(ProblemCode.COMPACTED, "too old", new Problem.Compacted(41));
        replica.answer(call -> new Reply.Failed(compacted));
        Wire.Response refused = server.get(EVENTS + "&since=1", STREAM);
        assertEquals(410, refused.status());
        assertEquals(41, refused.json().getInteger("oldestRevision"));
        replica.forget();
        replica.keepSilent();
        try (Wire wire = server.connect()) {
            wire.send(Wire.request("GET", EVENTS + "&since=42", new byte[0], STREAM));
            answer(replica.next(), 42, true);
            wire.read(false);
            wire.readChunk();
            replica.happen();
            replica.next().answer().accept(ScriptedReplica.answer(new Reply.Failed(compacted)));
            assertTrue(wire.readChunk().startsWith("event: problem\ndata: {\"type\":\"/problems/compacted\""));
            assertEquals("", wire.readChunk(), "the stream is over");
        }
        assertEquals(0, replica.watching());
    }

    @Test
    void aPollReturnsAtOnceIfThereAreEventsAndOtherwiseWaits() throws IOException {
        replica.answer(call -> new Reply.EventPage(List.of(CHANGED), EventPosition.after(43), true));
        Wire.Response now = server.get(EVENTS + "&since=42&waitMs=60000", JSON);
        assertEquals(200, now.status());
        assertEquals(43, now.json().getInteger("revision"));
        assertEquals(
                "lock-acquired",
                now.json().getJsonArray("events").getJsonObject(0).getString("type"));
        replica.forget();
        replica.keepSilent();
        try (Wire wire = server.connect()) {
            wire.send(Wire.request("GET", EVENTS + "&since=42&waitMs=60000", new byte[0], JSON));
            answer(replica.next(), 42, true);
            replica.happen();
            answer(replica.next(), 44, true, EXPIRED);
            assertEquals(44, wire.read().json().getInteger("revision"));
        }
        assertEquals(0, replica.watching());
    }

    @Test
    void anEmptyPollReturnsTheRevisionUpToWhichItLooked() {
        replica.answer(call -> new Reply.EventPage(List.of(), EventPosition.after(42), true));
        Wire.Response nothing = server.get(EVENTS + "&since=40&waitMs=1", JSON);
        assertEquals("{\"events\":[],\"revision\":42}", nothing.text());
        assertEquals(
                "{\"events\":[],\"revision\":42}",
                server.get(EVENTS + "&since=40", JSON).text());
    }

    @Test
    void refusesInvalidRequests() {
        refused("/v1/events", "name", STREAM);
        refused(EVENTS + "&since=-1", "since", STREAM);
        refused(EVENTS + "&since=x", "since", STREAM);
        refused(EVENTS + "&waitMs=60001", "waitMs", JSON);
        refused(EVENTS + "&waitMs=1", "waitMs", STREAM);
        refused(EVENTS + "&limit=1", "limit", STREAM);
        refused(EVENTS + "&recursive=yes", "recursive", STREAM);
        refused(EVENTS, "header:Last-Event-ID", STREAM, "Last-Event-ID: 4-x");
        assertEquals(400, server.get("/v1/events?name=app", STREAM).status());
        assertEquals(421, server.get("/v1/events?name=/ls/rome/app", STREAM).status());
        assertEquals(406, server.get(EVENTS, "Accept: text/html").status());
        assertEquals(404, server.get("/v1/events/x?name=/ls/local/app").status());
        assertEquals(405, server.send("POST", EVENTS, "").status());
        assertEquals(0, replica.calls());
    }

    private void refused(String target, String field, String... headers) {
        Wire.Response response = server.get(target, headers);
        assertEquals(400, response.status(), target);
        assertEquals(field, response.json().getString("field"), target);
    }

    private static Request.ReadEvents read(boolean recursive, @Nullable EventPosition after) {
        return new Request.ReadEvents(APP, recursive, after, 500);
    }

    private static void answer(ScriptedReplica.Asked asked, long revision, boolean complete, Event... events) {
        asked.answer()
                .accept(ScriptedReplica.answer(
                        new Reply.EventPage(List.of(events), EventPosition.after(revision), complete)));
    }
}
