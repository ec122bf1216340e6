package io.lockservice.server.dns;

import io.netty.handler.codec.dns.AbstractDnsOptPseudoRrRecord;
import io.netty.handler.codec.dns.DnsQuery;
import io.netty.handler.codec.dns.DnsRecord;
import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.handler.codec.dns.DnsSection;

/**
 * The EDNS part of a query (RFC 6891).
 *
 * @param present whether the query has an OPT record
 * @param wellFormed whether there is at most one OPT record, and its owner is the root
 * @param payloadBytes the largest datagram that the client accepts
 * @param version the EDNS version of the client. This server supports version 0
 * @param dnssec whether the client accepts signatures (the DO bit). There are none, but the reply must repeat the bit
 *     (RFC 3225)
 */
record Edns(boolean present, boolean wellFormed, int payloadBytes, int version, boolean dnssec) {
    /** Any network can transmit a datagram of this size without fragmentation. */
    static final int SAFE_PAYLOAD_BYTES = 1_232;

    /** Maximum size of a UDP reply to a client without EDNS. */
    static final int PLAIN_PAYLOAD_BYTES = 512;

    private static final Edns NONE = new Edns(false, true, PLAIN_PAYLOAD_BYTES, 0, false);
    private static final int VERSION_SHIFT = 16;
    private static final int BYTE = 0xFF;
    private static final int DNSSEC = 0x8000;

    static Edns of(DnsQuery query) {
        Edns found = NONE;
        int count = query.count(DnsSection.ADDITIONAL);
        for (int i = 0; i < count; i++) {
            DnsRecord record = query.recordAt(DnsSection.ADDITIONAL, i);
            if (record.type().equals(DnsRecordType.OPT)) {
                found = new Edns(
                        true,
                        !found.present && record.name().equals("."),
                        Math.max(PLAIN_PAYLOAD_BYTES, record.dnsClass()),
                        (int) (record.timeToLive() >> VERSION_SHIFT) & BYTE,
                        (record.timeToLive() & DNSSEC) != 0);
            }
        }
        return found;
    }

    /** The OPT record for the reply. */
    DnsRecord record(int extendedCode) {
        return new Opt(extendedCode, dnssec);
    }

    private static final class Opt extends AbstractDnsOptPseudoRrRecord {
        private final boolean dnssec;

        Opt(int extendedCode, boolean dnssec) {
            super(SAFE_PAYLOAD_BYTES, extendedCode, 0);
            this.dnssec = dnssec;
        }

        /** In an OPT record, this field contains the extended code, the version and the flags. */
        @Override
        public long timeToLive() {
            return super.timeToLive() | (dnssec ? DNSSEC : 0);
        }
    }
}
