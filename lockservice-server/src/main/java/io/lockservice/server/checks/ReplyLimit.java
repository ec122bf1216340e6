package io.lockservice.server.checks;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.vertx.core.Promise;

/**
 * Ends a probe that gets too many bytes or frames. All checks share one thread, and their timeouts wait while it is busy. It goes before
 * the handler of TLS or HTTP/2, because those drop some frames silently. Threading: the event loop of the checks.
 */
final class ReplyLimit extends ChannelInboundHandlerAdapter {
    static final ProbeResult TOO_LONG = ProbeResult.unreached("the reply to the check is too long");
    static final int MAX_HEADER_BYTES = 16 << 10;

    /** The reply to a health check may have at most this many lines, frames or records. Tiny ones take far more CPU time than their bytes suggest. */
    static final int MAX_PARTS = 128;

    private final Promise<ProbeResult> outcome;

    // Each frame begins with a prefix, of which the bytes from lengthStart to lengthEnd give the length of the rest.
    private final int prefixBytes;
    private final int lengthStart;
    private final int lengthEnd;

    private int bytesLeft;
    private int framesLeft = MAX_PARTS;
    private int prefixRead;
    private int rest;

    private ReplyLimit(Promise<ProbeResult> outcome, int mostBytes, int prefixBytes, int lengthStart, int lengthEnd) {
        this.outcome = outcome;
        this.bytesLeft = mostBytes;
        this.prefixBytes = prefixBytes;
        this.lengthStart = lengthStart;
        this.lengthEnd = lengthEnd;
    }

    /** Has room for certificates, for the headers, and for the rest of their last record. */
    static ReplyLimit ofTls(Promise<ProbeResult> outcome) {
        return new ReplyLimit(outcome, 64 << 10, 5, 3, 5);
    }

    static ReplyLimit ofHttp2(Promise<ProbeResult> outcome) {
        return new ReplyLimit(outcome, MAX_HEADER_BYTES + (1 << 10), 9, 0, 3);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf in = (ByteBuf) message;
        int at = in.readerIndex();
        int end = at + Math.min(bytesLeft, in.readableBytes());
        while (at < end && framesLeft > 0) {
            if (prefixRead < prefixBytes) {
                if (prefixRead >= lengthStart && prefixRead < lengthEnd) {
                    rest = (rest << Byte.SIZE) | in.getUnsignedByte(at);
                }
                prefixRead++;
                at++;
            } else {
                int skipped = Math.min(rest, end - at);
                rest -= skipped;
                at += skipped;
            }
            if (prefixRead == prefixBytes && rest == 0) {
                prefixRead = 0;
                framesLeft--;
            }
        }
        bytesLeft -= at - in.readerIndex();
        // The outcome may be in the part that fits.
        context.fireChannelRead(in.writerIndex(at));
        if (bytesLeft == 0 || framesLeft == 0) {
            outcome.tryComplete(TOO_LONG);
        }
    }
}
