package io.lockservice.server.bus;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import java.net.InetSocketAddress;
import java.util.function.LongSupplier;

/**
 * Sizes the socket's buffer on a connection to a peer, so that it holds what the line carries in about a third of a lease.
 *
 * <p>A heartbeat cannot overtake what is in that buffer. TCP alone does not keep it short: after many small messages it takes a narrow
 * line for a fast one, sends the whole buffer at once, and needs seconds to repair the losses.
 */
final class SendBuffer extends ChannelOutboundHandlerAdapter {
    /** The size on an idle or slow line. Linux buffers twice the size that it is given. */
    static final int LEAST_BYTES = 16 << 10;

    /** With a round trip of 50 ms, this size allows 60 Mbit/s. */
    static final int MOST_BYTES = 256 << 10;

    private static final int STEP_BYTES = 4 << 10;

    private final long leaseMs;
    private final LongSupplier clockMs;

    /** About what was written within the last lease. {@link Peer} writes only as fast as the socket takes it. */
    private long recentBytes;

    private long writtenMs;
    private int size = MOST_BYTES;

    SendBuffer(long leaseMs, LongSupplier clockMs) {
        this.leaseMs = leaseMs;
        this.clockMs = clockMs;
        this.writtenMs = clockMs.getAsLong();
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        int wanted = sizeAfter(message instanceof ByteBuf bytes ? bytes.readableBytes() : 0);
        if (wanted != size && context.channel().isActive() && !isLoopback(context)) {
            context.channel().config().setOption(ChannelOption.SO_SNDBUF, wanted);
            size = wanted;
        }
        ChannelFuture unused = context.write(message, promise);
    }

    /** Counts a write, and returns the size for it. The size changes in steps, because each change is a system call. */
    int sizeAfter(int bytes) {
        long nowMs = clockMs.getAsLong();
        recentBytes += bytes - recentBytes * Math.min(nowMs - writtenMs, leaseMs) / leaseMs;
        writtenMs = nowMs;
        return (int) Math.min(MOST_BYTES, Math.max(LEAST_BYTES, recentBytes / 6 / STEP_BYTES * STEP_BYTES));
    }

    /** A packet on the loopback interface is larger than a small buffer, so each would wait for a delayed acknowledgement. */
    private static boolean isLoopback(ChannelHandlerContext context) {
        return context.channel().remoteAddress() instanceof InetSocketAddress peer
                && context.channel().localAddress() instanceof InetSocketAddress self
                && (peer.getAddress().isLoopbackAddress() || peer.getAddress().equals(self.getAddress()));
    }
}
