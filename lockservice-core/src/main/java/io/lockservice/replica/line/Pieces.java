package io.lockservice.replica.line;

import io.lockservice.replica.Message;
import io.lockservice.replica.MessageCodec;
import io.lockservice.wire.WireException;
import io.lockservice.wire.WireReader;
import io.lockservice.wire.WireWriter;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Joins the pieces that the {@link SendQueue} of one peer has cut. They arrive in order, unless the connection breaks. Then the message
 * is lost as a whole. Not thread-safe.
 */
public final class Pieces {
    private record Begun(long checksum, int length, WireWriter bytes) {
        boolean continuesWith(Message.Piece piece) {
            return piece.checksum() == checksum && piece.length() == length && piece.offset() == bytes.length();
        }
    }

    /** At most one call and one other message are under way, by {@link Message.Piece#isOfCall}. */
    private final Map<Boolean, Begun> begun = new HashMap<>();

    /**
     * Returns a message that is no piece, or the message that a piece completes. Returns null for other pieces.
     *
     * @throws WireException if the pieces are no message
     */
    public @Nullable Message join(Message message) {
        if (!(message instanceof Message.Piece piece)) {
            return message;
        }
        Begun whole = begun.remove(piece.isOfCall());
        if (piece.offset() == 0) {
            whole = new Begun(piece.checksum(), piece.length(), new WireWriter(piece.length()));
        }
        if (whole == null || !whole.continuesWith(piece)) {
            return null;
        }
        if (whole.bytes().raw(piece.bytes()).length() < whole.length()) {
            begun.put(piece.isOfCall(), whole);
            return null;
        }
        WireReader in = new WireReader(whole.bytes().finish());
        Message joined = MessageCodec.read(in);
        in.expectEnd();
        if (joined instanceof Message.Piece) {
            throw new WireException("a piece within pieces");
        }
        return joined;
    }
}
