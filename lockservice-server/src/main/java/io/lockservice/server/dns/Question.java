package io.lockservice.server.dns;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.CorruptedFrameException;
import io.netty.handler.codec.dns.DnsQuestion;
import io.netty.handler.codec.dns.DnsRecordType;
import java.nio.charset.StandardCharsets;

/**
 * A question exactly as it was received. The reply must repeat the name byte by byte, because resolvers discard a reply
 * to a different question. Netty's own questions cannot do that: they store the name as text, where a dot inside a
 * label ends the label, and bytes that are not ASCII are encoded differently.
 *
 * @param name with a dot after each label. A name with escaped bytes does not exist in this zone
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
record Question(byte[] wire, String name, DnsRecordType type, int dnsClass) implements DnsQuestion {
    private static final int MAX_NAME_BYTES = 255;
    private static final int MAX_LABEL_BYTES = 63;
    private static final int TYPE_AND_CLASS_BYTES = 4;
    private static final char FIRST_GRAPHIC = '!';
    private static final char LAST_GRAPHIC = '~';

    /**
     * Reads a question.
     *
     * @throws CorruptedFrameException if it is invalid, or if its name contains a pointer, which cannot be valid in the
     *     first question
     * @throws IndexOutOfBoundsException if the message is too short
     */
    static Question read(ByteBuf in) {
        int start = in.readerIndex();
        StringBuilder name = new StringBuilder();
        for (int label = in.readUnsignedByte(); label > 0; label = in.readUnsignedByte()) {
            if (label > MAX_LABEL_BYTES || in.readerIndex() - start + label >= MAX_NAME_BYTES) {
                throw new CorruptedFrameException("no name");
            }
            for (int i = 0; i < label; i++) {
                append(name, in.readUnsignedByte());
            }
            name.append('.');
        }
        int end = in.readerIndex();
        DnsRecordType type = DnsRecordType.valueOf(in.readUnsignedShort());
        int dnsClass = in.readUnsignedShort();
        byte[] wire = new byte[end - start + TYPE_AND_CLASS_BYTES];
        in.getBytes(start, wire);
        return new Question(wire, name.isEmpty() ? "." : name.toString(), type, dnsClass);
    }

    /** Escapes special bytes with a backslash and three digits, as in a zone file (RFC 1035, section 5.1). */
    private static void append(StringBuilder name, int each) {
        if (each >= FIRST_GRAPHIC && each <= LAST_GRAPHIC && each != '.' && each != '\\') {
            name.append((char) each);
        } else {
            String digits = Integer.toString(each);
            name.append('\\').append("000", digits.length(), 3).append(digits);
        }
    }

    void write(ByteBuf out) {
        out.writeBytes(wire);
    }

    /** The encoded length. */
    int bytes() {
        return wire.length;
    }

    /** A question has no time to live. */
    @Override
    public long timeToLive() {
        return 0;
    }

    @Override
    public String toString() {
        return new String(wire, StandardCharsets.ISO_8859_1);
    }
}
