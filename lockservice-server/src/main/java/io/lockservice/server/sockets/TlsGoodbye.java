package io.lockservice.server.sockets;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.ssl.SslCloseCompletionEvent;

/**
 * Treats TLS's {@code close_notify} as Netty treats the end of a socket's input. Some clients leave TCP open until they receive the server's alert, and
 * their requests must be cancelled in the meantime.
 */
final class TlsGoodbye extends ChannelInboundHandlerAdapter {
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (!(event instanceof SslCloseCompletionEvent goodbye && goodbye.isSuccess())) {
            context.fireUserEventTriggered(event);
        } else if (context.channel().config().getOption(ChannelOption.ALLOW_HALF_CLOSURE)) {
            context.fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
        } else {
            // The port first finishes this read, which may have a request.
            context.executor().execute(() -> {
                var _ = context.close();
            });
        }
    }
}
