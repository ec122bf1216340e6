package io.lockservice.server.dns;

import io.netty.handler.codec.dns.DnsQuestion;
import io.netty.handler.codec.dns.DnsRecord;
import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.handler.codec.dns.DnsResponseCode;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Computes the answer to a question from the current services.
 *
 * <p>Threading: one event loop.
 */
final class Answers {
    /** Maximum number of instances in a reply, whatever its size limit is. This limits the cost of a query. */
    static final int MAX_INSTANCES = 256;

    private static final DnsRecordType HINFO = DnsRecordType.valueOf(13);

    /**
     * The types from here to {@link #LAST_OF_QUERIES} do not name records but requests, such as zone transfers and
     * signatures.
     */
    private static final int FIRST_OF_QUERIES = 249;

    private static final int LAST_OF_QUERIES = 254;

    /**
     * The complete answer to a question, which may be too large for a reply.
     *
     * @param code whether the name exists, or why there is no answer
     * @param authoritative whether the name is in this zone
     * @param answers the requested records
     * @param authority the SOA record of the zone if there are no such records
     * @param additional records that the client will probably request next. Omitted if they do not fit
     */
    record Answer(
            DnsResponseCode code,
            boolean authoritative,
            List<DnsRecord> answers,
            List<DnsRecord> authority,
            List<DnsRecord> additional) {
        /** An answer that consists only of a code. */
        static Answer refused(DnsResponseCode code) {
            return new Answer(code, false, List.of(), List.of(), List.of());
        }
    }

    private final Zone zone;
    private final RandomGenerator random;
    private final LongSupplier serial;
    private final long ttlSeconds;

    /**
     * Creates answers for {@code zone}.
     *
     * @param random chooses and orders the instances in a reply
     * @param serial the serial number of the zone, which grows with each change
     * @param ttlSeconds how long resolvers may cache an answer, including a negative one
     */
    Answers(Zone zone, RandomGenerator random, LongSupplier serial, long ttlSeconds) {
        this.zone = zone;
        this.random = random;
        this.serial = serial;
        this.ttlSeconds = ttlSeconds;
    }

    /**
     * The answer to {@code question}.
     *
     * @param fresh whether the data of this replica is recent enough for an answer
     */
    Answer to(DnsQuestion question, boolean fresh) {
        Zone.@Nullable Place place = zone.at(question.name());
        if (place == null || question.dnsClass() != DnsRecord.CLASS_IN || isWish(question.type())) {
            return Answer.refused(DnsResponseCode.REFUSED);
        }
        if (!fresh) {
            // After REFUSED, resolvers ask another replica.
            // Some treat SERVFAIL as the final answer: dnsmasq keeps forwarding it.
            return Answer.refused(DnsResponseCode.REFUSED);
        }
        if (place instanceof Zone.Place.Nothing) {
            return negative(DnsResponseCode.NXDOMAIN);
        }
        if (question.type().equals(DnsRecordType.ANY)) {
            return positive(List.of(record(question, HINFO, Records.rfc8482())), List.of());
        }
        if (place instanceof Zone.Place.Named named) {
            return named(question, named.offer());
        }
        if (place instanceof Zone.Place.Located located) {
            return located(question, located.offer());
        }
        boolean soa = place instanceof Zone.Place.Apex && question.type().equals(DnsRecordType.SOA);
        return soa ? positive(List.of(soa(question.name())), List.of()) : negative(DnsResponseCode.NOERROR);
    }

    private static boolean isWish(DnsRecordType type) {
        int number = type.intValue();
        return type.equals(DnsRecordType.OPT) || (number >= FIRST_OF_QUERIES && number <= LAST_OF_QUERIES);
    }

    private Answer named(DnsQuestion question, Offer offer) {
        DnsRecordType type = question.type();
        boolean ofHost =
                type.equals(DnsRecordType.A) || type.equals(DnsRecordType.AAAA) || type.equals(DnsRecordType.CNAME);
        if (ofHost && offer.hasHostNamesOnly()) {
            return alias(question, offer.all());
        }
        if (type.equals(DnsRecordType.A)) {
            return addresses(question, offer.ipv4());
        }
        if (type.equals(DnsRecordType.AAAA)) {
            return addresses(question, offer.ipv6());
        }
        if (type.equals(DnsRecordType.TXT)) {
            return positive(
                    choose(offer.all()).stream()
                            .map(each -> record(question, DnsRecordType.TXT, each.text()))
                            .toList(),
                    List.of());
        }
        return type.equals(DnsRecordType.SRV) ? places(question, offer) : negative(DnsResponseCode.NOERROR);
    }

    private Answer located(DnsQuestion question, Offer offer) {
        if (question.type().equals(DnsRecordType.PTR)) {
            return positive(
                    choose(offer.all()).stream()
                            .map(Target::name)
                            .distinct()
                            .map(each -> Records.ptr(question.name(), ttlSeconds, each))
                            .toList(),
                    List.of());
        }
        return question.type().equals(DnsRecordType.SRV) ? places(question, offer) : negative(DnsResponseCode.NOERROR);
    }

    /** Instances with the same address share one record, so it is chosen as often as all of them together. */
    private Answer addresses(DnsQuestion question, Targets targets) {
        Set<ByteBuffer> seen = new HashSet<>();
        List<DnsRecord> records = new ArrayList<>();
        for (Target each : choose(targets)) {
            byte[] address = each.address();
            if (address != null && seen.add(ByteBuffer.wrap(address))) {
                records.add(record(question, question.type(), address));
            }
        }
        return positive(records, List.of());
    }

    /**
     * A name can have only one alias, so this chooses one of the hosts at random. The record must not be cached,
     * because a resolver would then also use it for other types, and this name has SRV and TXT records.
     */
    private Answer alias(DnsQuestion question, Targets hosts) {
        return positive(
                hosts.choose(1, random).stream()
                        .map(Target::cname)
                        .filter(Objects::nonNull)
                        .map(host -> Records.raw(question.name(), DnsRecordType.CNAME, 0, host))
                        .toList(),
                List.of());
    }

    private Answer places(DnsQuestion question, Offer offer) {
        List<DnsRecord> places = new ArrayList<>();
        List<DnsRecord> addresses = new ArrayList<>();
        for (Target each : choose(offer.all())) {
            places.add(record(question, DnsRecordType.SRV, each.srv()));
            byte[] address = each.address();
            if (address != null) {
                DnsRecordType type = each.isIpv4() ? DnsRecordType.A : DnsRecordType.AAAA;
                addresses.add(Records.raw(each.name(), type, ttlSeconds, address));
            }
        }
        return positive(places, addresses);
    }

    private List<Target> choose(Targets targets) {
        return targets.isEmpty() ? List.of() : targets.choose(MAX_INSTANCES, random);
    }

    private DnsRecord record(DnsQuestion question, DnsRecordType type, byte[] data) {
        return Records.raw(question.name(), type, ttlSeconds, data);
    }

    private DnsRecord soa(String owner) {
        return Records.raw(
                owner, DnsRecordType.SOA, ttlSeconds, Records.soa(zone.apex(), serial.getAsLong(), ttlSeconds));
    }

    /** If the name exists without records of the requested type, the answer is negative. */
    private Answer positive(List<DnsRecord> answers, List<DnsRecord> additional) {
        return answers.isEmpty()
                ? negative(DnsResponseCode.NOERROR)
                : new Answer(DnsResponseCode.NOERROR, true, answers, List.of(), additional);
    }

    /** The SOA record defines how long a negative answer may be cached (RFC 2308). */
    private Answer negative(DnsResponseCode code) {
        return new Answer(code, true, List.of(), List.of(soa(zone.apex())), List.of());
    }
}
