package io.lockservice.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.Content;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.process.Waiting;
import io.lockservice.server.ScriptedReplica;
import io.lockservice.server.channel.ChannelClient;
import io.lockservice.server.channel.WebSocketWire;
import io.lockservice.server.http.HttpSettings.Timeouts;
import io.lockservice.server.http.channel.ChannelSettings;
import io.lockservice.settings.Settings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The limits for one client on a channel. */
@Timeout(60)
@Tag("slow")
final class ChannelBoundsTest {
    private static final int WINDOW_BYTES = 64 << 10;
    private static final int CONTENT_BYTES = 30_000;
    private static final int MAX_WAITING_BYTES = 100_000;
    private static final int FLOOD = 100_000;
    private static final Reply KEPT = new Reply.KeptAlive(1, 1, List.of());

    private final HttpApiFixture server = new HttpApiFixture(
            Settings.DEFAULT,
            Timeouts.DEFAULT,
            new ChannelSettings(WINDOW_BYTES, 4, MAX_WAITING_BYTES, 15_000, 30_000));
    private final ScriptedReplica replica = server.replica;
    private ChannelClient channel;

    @BeforeEach
    void openChannel() {
        channel = new ChannelClient(server.url());
    }

    @AfterEach
    void close() {
        channel.close();
        server.close();
    }

    private void answerWithFiles() {
        replica.answer(call -> call.request() instanceof Request.KeepAlive
                ? KEPT
                : new Reply.Node(
                        ResourceTest.file("/ls/paris/x", CONTENT_BYTES), new Content(new byte[CONTENT_BYTES])));
    }

    private long read() {
        return channel.begin("GET", "/v1/files/ls/local/x", null, "Lockservice-Timeout-Ms: 60000");
    }

    @Test
    void refusesRequestsAboveTheLimit() {
        replica.keepSilent();
        List<Long> waiting = new ArrayList<>();
        List<ScriptedReplica.Asked> asked = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            waiting.add(channel.begin("GET", "/v1/cell", null));
            asked.add(replica.next());
        }
        ChannelClient.Reply refused = channel.get("/v1/cell");
        assertEquals("503 overloaded", refused.outcome());
        assertEquals("1", refused.headers().getString("Retry-After"));
        assertEquals(4, replica.calls(), "nothing was done");

        long keptAlive = channel.beginKeepAlive("s1");
        replica.next().answer().accept(ScriptedReplica.answer(KEPT));
        assertEquals(200, channel.reply(keptAlive).status());

        asked.forEach(each -> each.answer()
                .accept(ScriptedReplica.answer(new Reply.Failed(io.lockservice.api.Problem.badField("x", "no")))));
        channel.replies(waiting).forEach(reply -> assertEquals(400, reply.status()));
        replica.answer(call -> new Reply.Failed(io.lockservice.api.Problem.badField("x", "no")));
        assertEquals(400, channel.get("/v1/cell").status(), "there is room again");
    }

    @Test
    void refusesAClientThatReadsNothingAndThenClosesItsChannel() {
        answerWithFiles();
        channel.keepWindow();
        List<Long> reads = new ArrayList<>();
        // One reply fits into the window, and two or three into the queue of waiting replies.
        for (int i = 0; i < 10; i++) {
            reads.add(read());
        }
        channel.keepAlive("s1");
        assertTrue(channel.notGivenBack() <= WINDOW_BYTES);
        int done = replica.calls();
        assertTrue(done < 8, "the rest was not done: " + done);

        channel.giveBack();
        List<String> outcomes = channel.replies(reads).stream()
                .map(ChannelClient.Reply::outcome)
                .toList();
        assertEquals(done - 1, outcomes.stream().filter("200"::equals).count());
        assertEquals(
                reads.size() - done + 1,
                outcomes.stream().filter("503 overloaded"::equals).count());
    }

    @Test
    void doesNotKeepALargeReplyForAClientThatReadsNothing() {
        replica.keepSilent();
        channel.keepWindow();
        List<Long> reads = new ArrayList<>();
        List<ScriptedReplica.Asked> asked = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            reads.add(read());
            asked.add(replica.next());
        }
        Reply.Node large = new Reply.Node(
                ResourceTest.file("/ls/paris/x", 20 * CONTENT_BYTES), new Content(new byte[20 * CONTENT_BYTES]));
        replica.answer(call -> call.request() instanceof Request.KeepAlive ? KEPT : large);
        server.onLoop(() -> asked.forEach(each -> each.answer().accept(ScriptedReplica.answer(large))));
        channel.keepAlive("s1");
        assertEquals(1, ended("read", "2xx"));
        assertEquals(5, replica.calls());

        channel.giveBack();
        channel.replies(reads).forEach(reply -> assertEquals("200", reply.outcome()));
        assertEquals(8, replica.calls(), "three answers were dropped, and read again");
    }

    @Test
    void onlyALargeReadWaitsAndIsRefusedAtItsTimeout() {
        try (HttpApiFixture usual = new HttpApiFixture();
                ChannelClient slow = new ChannelClient(usual.url())) {
            usual.replica.answer(
                    call -> new Reply.Node(ResourceTest.file("/ls/paris/x", 1 << 20), new Content(new byte[1 << 20])));
            String file = "/v1/files/ls/local/x";
            String tag = slow.get(file).headers().getString("ETag");
            slow.keepWindow();
            slow.begin("GET", file, null);
            long late = slow.begin("GET", file, null, "Lockservice-Timeout-Ms: 50");
            long unchanged = slow.begin("GET", file, null, "Lockservice-Timeout-Ms: 1", "If-None-Match: " + tag);
            Waiting.until(
                    "a read is refused",
                    () -> usual.metric("lockservice_http_requests_seconds_count", "kind=\"read\"", "status=\"5xx\"")
                            > 0);
            slow.giveBack();

            ChannelClient.Reply refused = slow.reply(late);
            assertEquals("503 overloaded", refused.outcome());
            assertFalse(refused.headers().containsKey("ETag"));
            assertEquals(304, slow.reply(unchanged).status());
        }
    }

    /** The replica returns no credit while replies wait for the client, so the client's window runs out. */
    @Test
    void sendingMoreThanTheWindowClosesTheChannel() {
        answerWithFiles();
        channel.keepWindow();
        for (int i = 0; i < 3; i++) {
            read();
        }
        String padded = "{\"id\":%d,\"method\":\"GET\",\"path\":\"/health/live\",\"headers\":{\"X\":\""
                + "x".repeat(10_000) + "\"}}";
        for (int i = 0; i < 7; i++) {
            channel.text(padded.formatted(100 + i));
        }
        assertEquals(1008, channel.closeCode());
        assertTrue(channel.problem().getString("detail").contains("without waiting for a credit"));
    }

    @Test
    void readingARequestReturnsItsPartOfTheWindow() {
        String padded = "{\"id\":%d,\"method\":\"GET\",\"path\":\"/health/live\",\"headers\":{\"X\":\""
                + "x".repeat(10_000) + "\"}}";
        long sent = 0;
        for (int i = 0; i < 100; i++) {
            channel.text(padded.formatted(100 + i));
            sent += padded.formatted(100 + i).length();
            assertEquals(200, channel.reply(100 + i).status());
            assertTrue(sent - channel.credited() <= WINDOW_BYTES / 2, "there is always room for a message");
        }
    }

    @Test
    void keepAlivesDoNotCountTowardsTheWindow() {
        replica.answer(call -> KEPT);
        for (int i = 0; i < 1_000; i++) {
            channel.keepAlive("s1");
        }
        assertEquals(0, channel.credited());
        assertEquals(0, channel.notGivenBack());
    }

    @Test
    void aKeepAliveWithAQueryCountsTowardsTheWindow() {
        String path = "/v1/sessions/s1/keepalive?a=" + "1".repeat(1_000);
        for (int i = 0; i < 20; i++) {
            assertEquals(400, channel.send("POST", path, null).status());
        }
        assertTrue(channel.credited() > 0);
    }

    @Test
    @SuppressWarnings("InlineFormatString") // The template is too long to inline.
    void tooManyIncompleteBodiesCloseTheChannel() {
        String begun =
                "{\"id\":%d,\"method\":\"PUT\",\"path\":\"/v1/files/ls/local/x\",\"base64\":\"YQ==\",\"more\":true}";
        for (int i = 1; i <= 5; i++) {
            channel.text(begun.formatted(i));
        }
        assertEquals(1008, channel.closeCode());
    }

    /**
     * If a client does not read its replies, the replica stops reading its requests. It continues when the client does.
     */
    @Test
    void stopsReadingFromAClientThatDoesNotRead() throws Exception {
        WebSocketWire wire = channel.wire();
        String noSession = "x".repeat(65);
        Thread flood = new Thread(() -> {
            try {
                for (int i = 1; i <= FLOOD; i++) {
                    String text = "{\"id\":" + i + ",\"method\":\"POST\",\"path\":\"/v1/sessions/" + noSession
                            + "/keepalive\"}";
                    wire.write(WebSocketWire.TEXT, true, text.getBytes(StandardCharsets.UTF_8));
                }
                wire.flush();
            } catch (IOException e) {
                throw new java.io.UncheckedIOException(e);
            }
        });
        flood.start();
        AtomicInteger before = new AtomicInteger();
        // The count stays the same once the replica has stopped reading.
        Waiting.await("the count stands still")
                .pollInterval(Duration.ofMillis(300))
                .until(() -> (int) answered(), now -> before.getAndSet(now) == now && now > 0);
        assertTrue(before.get() < FLOOD, "the replica never stopped reading");
        assertTrue(flood.isAlive(), "the client is held back");

        for (int i = 1; i <= FLOOD; i++) {
            assertEquals(WebSocketWire.TEXT, wire.read().opcode());
        }
        flood.join();
        assertEquals(FLOOD, answered());
    }

    private double answered() {
        return ended("write", "4xx");
    }

    private double ended(String kind, String status) {
        return server.metric(
                "lockservice_http_requests_seconds_count", "kind=\"" + kind + "\"", "status=\"" + status + "\"");
    }
}
