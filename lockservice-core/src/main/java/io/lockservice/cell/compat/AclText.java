package io.lockservice.cell.compat;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/** Decodes an ACL file in a cell with strict ACLs. The result decides which commands succeed, so stored files must keep their meaning. */
public final class AclText {
    private AclText() {}

    /**
     * The text of a file in UTF-8 or UTF-16, without a byte order mark.
     *
     * @throws CharacterCodingException if the file is not valid in that encoding
     */
    public static String decode(byte[] bytes) throws CharacterCodingException {
        String text =
                encoding(bytes).newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        return text.startsWith("\ufeff") ? text.substring(1) : text;
    }

    /** In UTF-16, a file begins with a byte order mark, or with an ASCII character that has a zero byte next to it. */
    private static Charset encoding(byte[] bytes) {
        if (bytes.length < 2) {
            return StandardCharsets.UTF_8;
        }
        int first = (bytes[0] & 0xFF) << 8 | (bytes[1] & 0xFF);
        if (first == 0xFFFE || (bytes[0] != 0 && bytes[1] == 0)) {
            return StandardCharsets.UTF_16LE;
        }
        return first == 0xFEFF || (bytes[0] == 0 && bytes[1] != 0) ? StandardCharsets.UTF_16BE : StandardCharsets.UTF_8;
    }
}
