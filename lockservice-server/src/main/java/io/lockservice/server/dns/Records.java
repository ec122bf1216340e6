package io.lockservice.server.dns;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.dns.DefaultDnsPtrRecord;
import io.netty.handler.codec.dns.DefaultDnsRawRecord;
import io.netty.handler.codec.dns.DefaultDnsRecordEncoder;
import io.netty.handler.codec.dns.DnsPtrRecord;
import io.netty.handler.codec.dns.DnsRawRecord;
import io.netty.handler.codec.dns.DnsRecord;
import io.netty.handler.codec.dns.DnsRecordType;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;

/** Creates records and computes their encoded length. */
final class Records extends DefaultDnsRecordEncoder {
    static final int HEADER_BYTES = 12;

    /** An OPT record without options: the root name, type, class, time to live and length. */
    static final int OPT_BYTES = 11;

    private static final Records ENCODER = new Records();

    /** The fields after the name: type, class, time to live and length. */
    private static final int FIXED_BYTES = 10;

    /** A record with a compressed name, without its data. */
    static final int COMPRESSED_BYTES = 2 + FIXED_BYTES;

    private static final int REFRESH_SECONDS = 3_600;
    private static final int RETRY_SECONDS = 600;
    private static final int EXPIRE_SECONDS = 86_400;

    private Records() {}

    static DnsRecord raw(String owner, DnsRecordType type, long ttlSeconds, byte[] data) {
        return new DefaultDnsRawRecord(owner, type, ttlSeconds, Unpooled.wrappedBuffer(data));
    }

    /** A record whose data end with a name, so that the records of that name can be compressed. */
    static final class Reference extends DefaultDnsRawRecord {
        private final String target;

        private Reference(String owner, DnsRecordType type, long ttlSeconds, byte[] data, String target) {
            super(owner, type, ttlSeconds, Unpooled.wrappedBuffer(data));
            this.target = target;
        }

        String target() {
            return target;
        }
    }

    static DnsRecord srv(String owner, long ttlSeconds, InstanceRecords instance) {
        String target = Objects.requireNonNullElse(instance.host(), instance.name());
        return new Reference(owner, DnsRecordType.SRV, ttlSeconds, instance.srv(), target);
    }

    /** A resolver must not cache it. It would then also use it for other types, and an instance's name has SRV and TXT records. */
    static DnsRecord cname(String owner, String target) {
        return new Reference(owner, DnsRecordType.CNAME, 0, name(target), target);
    }

    static DnsRecord ptr(String owner, long ttlSeconds, String target) {
        return new DefaultDnsPtrRecord(owner, DnsRecord.CLASS_IN, ttlSeconds, target);
    }

    /** The data of a record that contains only a name. */
    static byte[] name(String target) {
        ByteBuf data = Unpooled.buffer();
        writeName(target, data);
        return bytes(data);
    }

    /** The data of an SRV record (RFC 2782) with priority 0. */
    static byte[] srv(int weight, int port, String target) {
        ByteBuf data = Unpooled.buffer();
        data.writeShort(0).writeShort(weight).writeShort(port);
        writeName(target, data);
        return bytes(data);
    }

    /** The data of a SOA record. Only the last time matters, because the zone cannot be transferred. */
    static byte[] soa(String apex, String primary, long serial, long negativeTtlSeconds) {
        ByteBuf data = Unpooled.buffer();
        writeName(primary, data);
        writeName("hostmaster." + apex, data);
        data.writeInt((int) serial).writeInt(REFRESH_SECONDS).writeInt(RETRY_SECONDS);
        data.writeInt(EXPIRE_SECONDS).writeInt((int) negativeTtlSeconds);
        return bytes(data);
    }

    /** The data of the HINFO record that answers a query for ANY (RFC 8482, section 4.2). */
    static byte[] rfc8482() {
        byte[] name = "RFC8482".getBytes(StandardCharsets.US_ASCII);
        byte[] data = new byte[name.length + 2];
        data[0] = (byte) name.length;
        System.arraycopy(name, 0, data, 1, name.length);
        return data;
    }

    /** The data of a record that this class created. */
    static ByteBuf data(DnsRecord record) {
        return record instanceof DnsPtrRecord ptr
                ? Unpooled.wrappedBuffer(name(ptr.hostname()))
                : ((DnsRawRecord) record).content();
    }

    /** The encoded length of a record that this class created, if its name is not compressed. */
    static int bytes(DnsRecord record) {
        return nameBytes(record.name()) + FIXED_BYTES + data(record).readableBytes();
    }

    /**
     * The name must end with a dot. When it is encoded, each dot becomes the length byte of a label, and one byte ends
     * the name.
     */
    static int nameBytes(String name) {
        return name.equals(".") ? 1 : name.length() + 1;
    }

    private static void writeName(String name, ByteBuf out) {
        try {
            ENCODER.encodeName(name, out);
        } catch (Exception e) {
            throw new IllegalArgumentException(name + " is no name in DNS", e);
        }
    }

    private static byte[] bytes(ByteBuf data) {
        return Arrays.copyOf(data.array(), data.readableBytes());
    }
}
