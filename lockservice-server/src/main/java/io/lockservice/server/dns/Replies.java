package io.lockservice.server.dns;

import io.lockservice.server.dns.DnsMetrics.Transport;
import io.netty.handler.codec.dns.DefaultDnsResponse;
import io.netty.handler.codec.dns.DnsOpCode;
import io.netty.handler.codec.dns.DnsQuery;
import io.netty.handler.codec.dns.DnsRecord;
import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.handler.codec.dns.DnsResponse;
import io.netty.handler.codec.dns.DnsResponseCode;
import io.netty.handler.codec.dns.DnsSection;
import io.vertx.core.Future;
import java.net.Inet4Address;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Creates replies that respect the size limit of the client. Does not release the queries.
 *
 * <p>Threading: one event loop.
 */
record Replies(Answers answers, OutsideHosts outside, int maxUdpBytes) {
    /** Maximum size of a message in a TCP connection. */
    private static final int MAX_TCP_BYTES = 65_535;

    private static final int HEADER_CODE_BITS = 4;
    private static final int HEADER_CODE_MASK = 0xF;

    /**
     * A reply within the size limit.
     *
     * @param message the message. Writing it releases it
     * @param code the complete response code, including the part in the EDNS record
     * @param truncated whether the reply tells the client to retry with TCP
     */
    record Reply(DnsResponse message, int code, boolean truncated) {}

    /** The reply to a {@code query} from {@code address}, from services of this {@code age}. Only a lookup delays it. */
    Future<Reply> to(DnsQuery query, String address, Transport transport, Age age) {
        Edns edns = Edns.of(query);
        int most = transport == Transport.TCP ? MAX_TCP_BYTES : Math.min(maxUdpBytes, edns.payloadBytes());
        Fitting fitting = new Fitting(query, edns, most);
        Answers.Answer answer = answer(query, edns, new QuerySource(address, fitting.left), age);
        return withOutsideAddresses(answer, query).map(whole -> fitting.reply(whole, transport == Transport.UDP));
    }

    /** Resolvers must not cache these addresses, because the cell is no authority for them. */
    private Future<Answers.Answer> withOutsideAddresses(Answers.Answer answer, DnsQuery query) {
        String host = answer.openAlias();
        if (host == null) {
            return Future.succeededFuture(answer);
        }
        DnsRecordType type = query.<DnsRecord>recordAt(DnsSection.QUESTION).type();
        Zones.@Nullable Found own = answers.zones().find(host);
        if (!Answers.isForAddress(type) || (own != null && !(own.place() instanceof Zone.Place.Nothing))) {
            return Future.succeededFuture(answer);
        }
        return outside.addressesOf(host, own == null ? null : own.zone().apex())
                .map(found -> answer.and(
                        found.stream()
                                .filter(each -> (each instanceof Inet4Address) == type.equals(DnsRecordType.A))
                                .limit(Answers.MAX_INSTANCES)
                                .map(each -> Records.raw(host, type, 0, each.getAddress()))
                                .toList(),
                        answer.isPart()));
    }

    /** A truncated reply without records, which tells the client to retry with TCP. It is not larger than the query. */
    Reply cutShort(DnsQuery query) {
        Fitting reply = new Fitting(query, Edns.of(query), Edns.PLAIN_PAYLOAD_BYTES);
        reply.message.setTruncated(true);
        return reply.finish(DnsResponseCode.NOERROR, true);
    }

    private Answers.Answer answer(DnsQuery query, Edns edns, QuerySource source, Age age) {
        if (!query.opCode().equals(DnsOpCode.QUERY)) {
            return Answers.Answer.refused(DnsResponseCode.NOTIMP);
        }
        if (!edns.wellFormed() || query.count(DnsSection.QUESTION) != 1) {
            return Answers.Answer.refused(DnsResponseCode.FORMERR);
        }
        if (edns.version() > 0) {
            return Answers.Answer.refused(DnsResponseCode.BADVERS_OR_BADSIG);
        }
        return answers.to(query.recordAt(DnsSection.QUESTION), source, age);
    }

    /** Builds a reply within a size limit. */
    private static final class Fitting {
        private final DnsResponse message;
        private final Edns edns;

        /** The names that are in the message, and where. */
        private final Map<String, Integer> offsets = new HashMap<>();

        private int written = Records.HEADER_BYTES;
        private int left;

        Fitting(DnsQuery query, Edns edns, int mostBytes) {
            this.edns = edns;
            left = mostBytes - Records.HEADER_BYTES - (edns.present() ? Records.OPT_BYTES : 0);
            message = new DefaultDnsResponse(query.id(), query.opCode());
            message.setRecursionDesired(query.isRecursionDesired());
            @Nullable Question question = question(query);
            if (question != null) {
                message.addRecord(DnsSection.QUESTION, question);
                offsets.put(question.name(), written);
                written += question.bytes();
                left -= question.bytes();
            }
        }

        /**
         * The question to repeat in the reply. Null if there is not exactly one, or if the query has another opcode,
         * for which the sections may have another meaning.
         */
        private static @Nullable Question question(DnsQuery query) {
            boolean one = query.opCode().equals(DnsOpCode.QUERY) && query.count(DnsSection.QUESTION) == 1;
            return one ? query.recordAt(DnsSection.QUESTION) : null;
        }

        Reply reply(Answers.Answer answer, boolean moreByTcp) {
            message.setAuthoritativeAnswer(answer.authoritative());
            boolean whole = add(DnsSection.ANSWER, answer.answers()) && add(DnsSection.AUTHORITY, answer.authority());
            if (whole) {
                // The client can request omitted additional records, so the reply is not marked as truncated (RFC 2181,
                // section 9).
                add(DnsSection.ADDITIONAL, answer.additional());
            }
            boolean truncated = moreByTcp && (!whole || answer.isPart());
            message.setTruncated(truncated);
            return finish(answer.code(), truncated);
        }

        /** Adds records until one does not fit. Returns whether all of them were added. */
        private boolean add(DnsSection section, List<DnsRecord> records) {
            for (DnsRecord each : records) {
                Integer offset = offsets.get(each.name());
                Compressed compressed = offset == null ? null : new Compressed(each, offset);
                int bytes = compressed == null ? Records.bytes(each) : compressed.bytes();
                if (bytes > left) {
                    return false;
                }
                left -= bytes;
                written += bytes;
                message.addRecord(section, compressed == null ? each : compressed);
                if (each instanceof Records.Reference reference && written <= Compressed.MAX_OFFSET) {
                    offsets.putIfAbsent(reference.target(), written - Records.nameBytes(reference.target()));
                }
            }
            return true;
        }

        Reply finish(DnsResponseCode code, boolean truncated) {
            message.setCode(DnsResponseCode.valueOf(code.intValue() & HEADER_CODE_MASK));
            if (edns.present()) {
                message.addRecord(DnsSection.ADDITIONAL, edns.record(code.intValue() >> HEADER_CODE_BITS));
            }
            return new Reply(message, code.intValue(), truncated);
        }
    }
}
