package io.lockservice.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.lockservice.api.Content;
import io.lockservice.api.Grant;
import io.lockservice.api.LockMode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.Sequencer;
import io.lockservice.junit.LeakCheck;
import io.lockservice.server.channel.ChannelClient;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * How much memory the event loop allocates for a request between the socket and the replica. This depends only on the JDK.
 * The limits leave some room above today's values, so a failure means that every request has become more expensive.
 */
@Tag("long")
final class RequestCostTest extends ResourceTest {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private static final int REQUESTS = 250;
    private static final String LOCK = "/v1/locks/ls/local/app/lock";
    private static final String FILE = "/v1/files/ls/local/app/file";
    private static final String KEY = "Idempotency-Key: k1";
    private static final byte[] CONTENT = new byte[256];

    private volatile long eventLoop;

    private interface Exchange {
        int status() throws IOException;
    }

    @BeforeEach
    void answer() {
        LeakCheck.pause();
        Sequencer sequencer = new Sequencer("/ls/paris/app/lock", LockMode.EXCLUSIVE, 9, 8, 77);
        Reply granted =
                new Reply.Granted(new Grant(sequencer.name(), LockMode.EXCLUSIVE, "s1", sequencer, 77, 8, 9), 11_000);
        Reply written = new Reply.Written(file("/ls/paris/app/file", CONTENT.length), false);
        Reply read = new Reply.Node(file("/ls/paris/app/file", CONTENT.length), new Content(CONTENT));
        replica.answer(call -> {
            eventLoop = Thread.currentThread().threadId();
            if (call.request() instanceof Request.Acquire) {
                return granted;
            }
            if (call.request() instanceof Request.KeepAlive) {
                return new Reply.KeptAlive(12_000, 12_000, List.of());
            }
            return call.request() instanceof Request.WriteFile ? written : read;
        });
    }

    @Test
    void locksOnAChannel() {
        try (ChannelClient channel = new ChannelClient(server.url())) {
            atMost(
                    7_250,
                    () -> channel.send("PUT", LOCK, "{\"mode\":\"exclusive\",\"waitMs\":1000}", SESSION, KEY)
                            .status());
        }
    }

    @Test
    void writesOnAChannel() {
        try (ChannelClient channel = new ChannelClient(server.url())) {
            atMost(
                    7_500,
                    () -> channel.reply(channel.beginBytes("PUT", FILE, CONTENT, SESSION, KEY))
                            .status());
        }
    }

    @Test
    void writesOnAChannelThatWantNoBody() {
        try (ChannelClient channel = new ChannelClient(server.url())) {
            atMost(
                    5_800,
                    () -> channel.reply(
                                    channel.beginBytes("PUT", FILE, CONTENT, SESSION, KEY, "Prefer: return=minimal"))
                            .status());
        }
    }

    @Test
    void keepAlivesOnAChannel() {
        try (ChannelClient channel = new ChannelClient(server.url())) {
            atMost(
                    6_400,
                    () -> channel.send("POST", "/v1/sessions/s1/keepalive", "{\"ack\":0,\"waitMs\":1000}")
                            .status());
        }
    }

    @Test
    void readsByHttp() throws IOException {
        byte[] request = Wire.request("GET", FILE, new byte[0], SESSION);
        try (Wire wire = server.connect()) {
            atMost(5_400, () -> wire.send(request).read().status());
        }
    }

    @Test
    void writesByHttp() throws IOException {
        byte[] request = Wire.request("PUT", FILE, CONTENT, SESSION, KEY);
        try (Wire wire = server.connect()) {
            atMost(8_500, () -> wire.send(request).read().status());
        }
    }

    /** Judges the best of three rounds, because a timer on the event loop can load or link code during any one of them. */
    private void atMost(long mostBytes, Exchange exchange) {
        run(exchange);
        long bytes = LongStream.generate(() -> bytesOf(exchange)).limit(3).min().orElseThrow();
        assertTrue(bytes <= mostBytes, () -> "a request needs " + bytes + " bytes of memory");
    }

    private long bytesOf(Exchange exchange) {
        long before = THREADS.getThreadAllocatedBytes(eventLoop);
        run(exchange);
        return (THREADS.getThreadAllocatedBytes(eventLoop) - before) / REQUESTS;
    }

    private void run(Exchange exchange) {
        try {
            for (int i = 0; i < REQUESTS; i++) {
                assertEquals(200, exchange.status());
                replica.forget();
            }
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}
