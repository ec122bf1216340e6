package io.lockservice.server.dns;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.dns.AbstractDnsOptPseudoRrRecord;
import io.netty.handler.codec.dns.DefaultDnsQuery;
import io.netty.handler.codec.dns.DefaultDnsQuestion;
import io.netty.handler.codec.dns.DefaultDnsRecordDecoder;
import io.netty.handler.codec.dns.DnsOpCode;
import io.netty.handler.codec.dns.DnsPtrRecord;
import io.netty.handler.codec.dns.DnsQuery;
import io.netty.handler.codec.dns.DnsRawRecord;
import io.netty.handler.codec.dns.DnsRecord;
import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.handler.codec.dns.DnsResponse;
import io.netty.handler.codec.dns.DnsSection;
import io.netty.handler.codec.dns.TcpDnsQueryEncoder;
import io.netty.handler.codec.dns.TcpDnsResponseDecoder;
import io.netty.util.NetUtil;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/** Makes and reads DNS messages for tests. */
final class Messages {
    static final int ID = 4711;

    private Messages() {}

    /** An OPT record of a client. */
    static final class Opt extends AbstractDnsOptPseudoRrRecord {
        /** The flag of a client that wants signatures (DNSSEC). */
        static final long DO = 0x8000;

        private final long flags;

        Opt(int payloadBytes, int version) {
            this(payloadBytes, version, 0);
        }

        Opt(int payloadBytes, int version, long flags) {
            super(payloadBytes, 0, version);
            this.flags = flags;
        }

        @Override
        public long timeToLive() {
            return super.timeToLive() | flags;
        }
    }

    static DnsQuery query(String name, DnsRecordType type) {
        return query(new DefaultDnsQuestion(name, type));
    }

    static DnsQuery query(DnsRecord question) {
        return new DefaultDnsQuery(ID, DnsOpCode.QUERY)
                .setRecursionDesired(true)
                .addRecord(DnsSection.QUESTION, question);
    }

    static DnsQuery edns(DnsQuery query, int payloadBytes) {
        return query.addRecord(DnsSection.ADDITIONAL, new Opt(payloadBytes, 0));
    }

    /** The bytes of a query by TCP, with its length first. */
    static byte[] framed(DnsQuery query) {
        EmbeddedChannel channel = new EmbeddedChannel(new TcpDnsQueryEncoder());
        channel.writeOutbound(query);
        ByteBuf written = channel.readOutbound();
        byte[] bytes = ByteBufUtil.getBytes(written);
        written.release();
        channel.finishAndReleaseAll();
        return bytes;
    }

    /** The bytes of a query by UDP. */
    static byte[] bytes(DnsQuery query) {
        byte[] framed = framed(query);
        return Arrays.copyOfRange(framed, 2, framed.length);
    }

    /** Reads a message without a length. Its records are on the heap, so nobody needs to release them. */
    static DnsResponse response(byte[] message) {
        EmbeddedChannel channel = new EmbeddedChannel(new TcpDnsResponseDecoder());
        ByteBuf framed = new UnpooledByteBufAllocator(false).heapBuffer(2 + message.length);
        channel.writeInbound(framed.writeShort(message.length).writeBytes(message));
        DnsResponse response = channel.readInbound();
        if (response == null) {
            throw new AssertionError("no response: " + ByteBufUtil.hexDump(message));
        }
        channel.finishAndReleaseAll();
        return response;
    }

    /** The records of a section, such as {@code web.service.paris.ls. 5 A 10.0.0.1}. */
    static List<String> lines(DnsResponse response, DnsSection section) {
        List<String> lines = new ArrayList<>();
        for (int i = 0; i < response.count(section); i++) {
            DnsRecord each = response.recordAt(section, i);
            lines.add(
                    each instanceof DefaultDnsQuestion
                            ? each.name() + " " + each.type().name()
                            : line(each));
        }
        return lines;
    }

    static String line(DnsRecord record) {
        return record.name() + " " + record.timeToLive() + " " + record.type().name() + " " + data(record);
    }

    private static String data(DnsRecord record) {
        if (record instanceof DnsPtrRecord ptr) {
            return ptr.hostname();
        }
        ByteBuf data = ((DnsRawRecord) record).content().duplicate();
        if (record.type().equals(DnsRecordType.A) || record.type().equals(DnsRecordType.AAAA)) {
            return NetUtil.bytesToIpAddress(ByteBufUtil.getBytes(data));
        }
        if (record.type().equals(DnsRecordType.CNAME) || record.type().equals(DnsRecordType.NS)) {
            return DefaultDnsRecordDecoder.decodeName(data);
        }
        if (record.type().equals(DnsRecordType.SRV)) {
            return data.readUnsignedShort() + " " + data.readUnsignedShort() + " " + data.readUnsignedShort() + " "
                    + DefaultDnsRecordDecoder.decodeName(data);
        }
        if (record.type().equals(DnsRecordType.SOA)) {
            return DefaultDnsRecordDecoder.decodeName(data) + " " + DefaultDnsRecordDecoder.decodeName(data) + " "
                    + data.readUnsignedInt() + " " + data.readUnsignedInt() + " " + data.readUnsignedInt() + " "
                    + data.readUnsignedInt() + " " + data.readUnsignedInt();
        }
        if (record.type().equals(DnsRecordType.OPT)) {
            return record.dnsClass() + " bytes";
        }
        return strings(data).stream().map(each -> '"' + each + '"').collect(Collectors.joining(" "));
    }

    private static List<String> strings(ByteBuf data) {
        List<String> strings = new ArrayList<>();
        while (data.isReadable()) {
            byte[] string = new byte[data.readUnsignedByte()];
            data.readBytes(string);
            strings.add(new String(string, StandardCharsets.UTF_8));
        }
        return strings;
    }
}
