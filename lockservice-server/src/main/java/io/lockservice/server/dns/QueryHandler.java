package io.lockservice.server.dns;

import io.lockservice.server.dns.DnsMetrics.Dropped;
import io.lockservice.server.dns.DnsMetrics.Transport;
import io.netty.handler.codec.dns.DnsQuery;
import io.netty.handler.codec.dns.DnsResponseCode;
import io.vertx.core.buffer.Buffer;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Processes a query: computes the reply, encodes it and updates the metrics. Always releases the query and never
 * throws.
 *
 * <p>Threading: the event loop of the replica.
 */
final class QueryHandler {
    private static final Logger LOG = System.getLogger(DnsServer.class.getName());

    private final Replies replies;
    private final Freshness freshness;
    private final DnsMetrics metrics;
    private boolean told;

    QueryHandler(Replies replies, Freshness freshness, DnsMetrics metrics) {
        this.replies = replies;
        this.freshness = freshness;
        this.metrics = metrics;
    }

    Freshness freshness() {
        return freshness;
    }

    DnsMetrics metrics() {
        return metrics;
    }

    /** The reply as a datagram, or null if there is none. */
    @Nullable
    Buffer datagram(DnsQuery query, String address, Codec codec) {
        return taken(query, Transport.UDP, replies.maxUdpBytes(), asked -> {
            Age age = freshness.age();
            Replies.Reply reply = replies.to(asked, address, Transport.UDP, age);
            return new Written(reply, age, codec.datagram(reply.message()));
        });
    }

    /** Same as {@link #datagram}, for a truncated reply without records. */
    @Nullable
    Buffer cutShort(DnsQuery query, Codec codec) {
        return taken(query, Transport.UDP, Edns.PLAIN_PAYLOAD_BYTES, asked -> {
            Replies.Reply reply = replies.cutShort(asked);
            return new Written(reply, Age.FRESH, codec.datagram(reply.message()));
        });
    }

    /** The reply for a TCP connection, or null if there is none. */
    @Nullable
    Buffer stream(DnsQuery query, String address, Codec codec) {
        return taken(query, Transport.TCP, Integer.MAX_VALUE, asked -> {
            Age age = freshness.age();
            Replies.Reply reply = replies.to(asked, address, Transport.TCP, age);
            return new Written(reply, age, codec.stream(reply.message()));
        });
    }

    private record Written(Replies.Reply reply, Age age, Buffer bytes) {
        /**
         * The code for the metrics. A replica with old data replies REFUSED, which counts as SERVFAIL, so that
         * operators can distinguish it from other refusals.
         */
        int counted() {
            boolean tooOld = age != Age.FRESH && reply.code() == DnsResponseCode.REFUSED.intValue();
            return tooOld ? DnsResponseCode.SERVFAIL.intValue() : reply.code();
        }
    }

    private @Nullable Buffer taken(
            DnsQuery query, Transport transport, int mostBytes, Function<DnsQuery, Written> answered) {
        try {
            Written written = answered.apply(query);
            if (written.bytes.length() > mostBytes) {
                throw new IllegalStateException("a reply of " + written.bytes.length() + " bytes by " + transport);
            }
            metrics.replied(transport, written.counted(), written.reply.truncated());
            if (written.age == Age.STALE && written.reply.code() == DnsResponseCode.NOERROR.intValue()) {
                metrics.repliedStale();
            }
            return written.bytes;
        } catch (RuntimeException mistake) {
            failed(mistake);
            return null;
        } finally {
            query.release();
        }
    }

    /**
     * Counts an error in this program. Only the first one is logged, because a client may be able to repeat it at any
     * rate.
     */
    void failed(RuntimeException mistake) {
        metrics.dropped(Dropped.FAILED);
        if (!told) {
            told = true;
            LOG.log(
                    Level.ERROR,
                    "a DNS query could not be answered; this is logged once, further ones are only counted",
                    mistake);
        }
    }
}
