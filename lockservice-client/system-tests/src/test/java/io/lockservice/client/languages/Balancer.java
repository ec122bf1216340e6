package io.lockservice.client.languages;

import static io.lockservice.client.testkit.LockServiceCell.await;

import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetSocket;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** One address whose TCP connections go to several replicas in turn. Unlike a {@link Relay}, it carries channels. */
final class Balancer implements AutoCloseable {
    /** The extension pre_shared_key, with which a server of TLS 1.3 agrees to resume a session. */
    private static final String RESUMES = "002900020000";

    private final Vertx vertx = Vertx.vertx();
    private final NetClient client = vertx.createNetClient();
    private final List<NetSocket> connections = new ArrayList<>();
    private final NetServer server;
    private final Set<NetSocket> deaf = ConcurrentHashMap.newKeySet();
    private List<String> urls;
    private int accepted;
    private boolean stalls;
    private volatile long delayMs;
    private volatile int bytesAMs;
    private volatile boolean hasResumed;
    private volatile boolean isSilent;
    private final AtomicLong sentBytes = new AtomicLong();
    private final AtomicLong fullQuotas = new AtomicLong();

    Balancer(String... replicas) {
        urls = List.of(replicas);
        server = await(vertx.createNetServer().connectHandler(this::connect).listen(0, "127.0.0.1"));
    }

    String url() {
        return "http://127.0.0.1:" + server.actualPort();
    }

    /** How many connections it has accepted so far. */
    synchronized int accepted() {
        return accepted;
    }

    /** How many bytes the clients have sent to a replica so far. */
    long sentBytes() {
        return sentBytes.get();
    }

    /** How many replies have said that a quota is full. */
    long fullQuotas() {
        return fullQuotas.get();
    }

    /** Drops all bytes until the next {@link #leadTo}. The connections stay open. */
    void silence() {
        isSilent = true;
    }

    /** The present connections get no more replies, and stay open. New ones work. */
    synchronized void dropReplies() {
        deaf.addAll(connections);
    }

    /** New connections get no replies. The present ones work. */
    synchronized void stallNewConnections() {
        stalls = true;
    }

    boolean hasResumedTls() {
        return hasResumed;
    }

    /** On new connections, each byte of the replicas comes late by this time. */
    void delayReplies(Duration delay) {
        delayMs = delay.toMillis();
    }

    /** Each new connection carries the bytes of its replica at this rate. */
    void thinOut(int bytesASecond) {
        bytesAMs = bytesASecond / 1_000;
    }

    /** Breaks all connections. The next one goes to the first of these replicas, or breaks if there are none. */
    synchronized void leadTo(String... replicas) {
        urls = List.of(replicas);
        connections.forEach(NetSocket::close);
        connections.clear();
        isSilent = false;
    }

    private synchronized void connect(NetSocket in) {
        accepted++;
        if (urls.isEmpty()) {
            in.close();
            return;
        }
        URI replica = URI.create(urls.get(connections.size() % urls.size()));
        connections.add(in.pause());
        if (stalls) {
            deaf.add(in);
        }
        client.connect(replica.getPort(), replica.getHost())
                .onFailure(down -> in.close())
                .onSuccess(out -> {
                    in.handler(bytes -> {
                        sentBytes.addAndGet(bytes.length());
                        pass(bytes, out);
                    });
                    in.endHandler(ended -> out.close()).resume();
                    carry(out, in, delayMs);
                });
    }

    private void pass(Buffer bytes, NetSocket to) {
        if (!isSilent && !deaf.contains(to)) {
            to.write(bytes);
        }
    }

    /** Timers with the same delay fire in the order in which they were set. */
    private void carry(NetSocket from, NetSocket to, long lateMs) {
        if (bytesAMs > 0) {
            from.handler(bytes -> trickle(bytes, from.pause(), to));
            from.endHandler(ended -> to.close());
        } else if (lateMs == 0) {
            from.handler(bytes -> {
                if (HexFormat.of().formatHex(bytes.getBytes()).contains(RESUMES)) {
                    hasResumed = true;
                }
                if (bytes.toString().contains("quota-exceeded")) {
                    fullQuotas.incrementAndGet();
                }
                pass(bytes, to);
            });
            from.endHandler(ended -> to.close());
        } else {
            from.handler(bytes -> vertx.setTimer(lateMs, due -> pass(bytes, to)));
            from.closeHandler(closed -> vertx.setTimer(lateMs, due -> to.close()));
        }
    }

    private void trickle(Buffer bytes, NetSocket from, NetSocket to) {
        int length = Math.min(bytes.length(), 1_500);
        pass(bytes.getBuffer(0, length), to);
        vertx.setTimer(1 + length / bytesAMs, due -> {
            if (length < bytes.length()) {
                trickle(bytes.getBuffer(length, bytes.length()), from, to);
            } else {
                from.resume();
            }
        });
    }

    @Override
    public void close() {
        await(vertx.close());
    }
}
