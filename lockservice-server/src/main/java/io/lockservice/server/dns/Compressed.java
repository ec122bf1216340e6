package io.lockservice.server.dns;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.dns.DnsRecord;
import io.netty.handler.codec.dns.DnsRecordType;

/**
 * A record whose name is written as a pointer to the same name earlier in the message (RFC 1035, section 4.1.4). Netty writes each name
 * in full. Names in the data stay as they are, because RFC 2782 forbids compressing the target of an SRV record.
 *
 * @param offset where the name is in the message; at most {@link #MAX_OFFSET}
 */
record Compressed(DnsRecord record, int offset) implements DnsRecord {
    static final int MAX_OFFSET = 0x3FFF;
    private static final int POINTER = 0xC000;

    int bytes() {
        return Records.COMPRESSED_BYTES + Records.data(record).readableBytes();
    }

    void write(ByteBuf out) {
        ByteBuf data = Records.data(record);
        out.writeShort(POINTER | offset).writeShort(type().intValue()).writeShort(dnsClass());
        out.writeInt((int) timeToLive()).writeShort(data.readableBytes());
        out.writeBytes(data, data.readerIndex(), data.readableBytes());
    }

    @Override
    public String name() {
        return record.name();
    }

    @Override
    public DnsRecordType type() {
        return record.type();
    }

    @Override
    public int dnsClass() {
        return record.dnsClass();
    }

    @Override
    public long timeToLive() {
        return record.timeToLive();
    }
}
