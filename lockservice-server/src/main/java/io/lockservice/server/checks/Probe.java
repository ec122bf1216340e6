package io.lockservice.server.checks;

import io.lockservice.server.registry.HealthCheck;
import io.lockservice.server.registry.HealthCheck.Amount;
import io.lockservice.server.registry.HealthCheck.Kind;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.ssl.SslHandler;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.net.BindException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One connection of a check. It uses Netty, because Vert.x cannot close a connection that is still being made, and its timeouts run on
 * during a stall. Threading: the event loop of the checks.
 */
@SuppressWarnings("FutureReturnValueIgnored") // A failure ends the connection, and with it the probe.
final class Probe extends ChannelInboundHandlerAdapter {
    static final ProbeResult NO_ROUTE = ProbeResult.unreached("the check found no route to the address");
    static final ProbeResult NO_SOCKET = ProbeResult.unable("the replica has no free file descriptor");
    static final ProbeResult NO_SOURCE = ProbeResult.unable("the replica has no free port or address to connect from");

    private final HealthCheck check;
    private final HttpHeaders headers;
    private final Promise<ProbeResult> outcome = Promise.promise();
    private @Nullable SslHandler tls;

    Probe(HealthCheck check, HttpHeaders headers) {
        this.check = check;
        this.headers = headers;
    }

    /** Connects, and closes the connection when there is an outcome, or when {@code attempt} is over. */
    Future<ProbeResult> start(
            EventLoop loop, InetAddress address, Function<Channel, @Nullable SslHandler> securing, Future<?> attempt) {
        Channel channel;
        try {
            channel = new NioSocketChannel();
        } catch (ChannelException noSocket) {
            return Future.succeededFuture(NO_SOCKET);
        }
        channel.config().setConnectTimeoutMillis(0);
        loop.register(channel);
        outcome.future().onComplete(_ -> close(channel));
        attempt.onComplete(_ -> close(channel));
        channel.connect(new InetSocketAddress(address, (int) check.get(Amount.PORT)))
                .addListener(connected -> {
                    if (!connected.isSuccess()) {
                        outcome.tryComplete(unconnected(connected.cause()));
                    } else if (check.kind() == Kind.TCP) {
                        outcome.tryComplete(ProbeResult.PASSED);
                    } else {
                        tls = securing.apply(channel);
                        ask(channel);
                    }
                });
        return outcome.future();
    }

    /** TLS and HTTP/2 say goodbye, but the socket does not wait for them. */
    private static void close(Channel channel) {
        channel.close();
        ChannelHandlerContext atSocket = channel.pipeline().firstContext();
        if (atSocket != null) {
            atSocket.close();
        }
    }

    private void ask(Channel channel) {
        if (tls != null) {
            channel.pipeline().addLast(ReplyLimit.ofTls(outcome), tls);
        }
        if (check.kind().isGrpc()) {
            GrpcProbe.start(channel.pipeline(), tls != null, check.path(), headers, outcome);
        } else {
            HttpProbe.start(channel.pipeline(), check.path(), headers, outcome);
        }
        channel.pipeline().addLast(this);
    }

    /** Netty wraps some exceptions, to add the address. */
    private static ProbeResult unconnected(Throwable cause) {
        if (cause instanceof BindException || cause.getCause() instanceof BindException) {
            return NO_SOURCE;
        }
        return cause instanceof ConnectException
                ? ProbeResult.unreached("the connection of the check was refused")
                : NO_ROUTE;
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        broke();
    }

    /** The messages of exceptions can quote what the instance has sent, so none is passed on. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        broke();
    }

    private void broke() {
        if (tls != null && !tls.handshakeFuture().isSuccess()) {
            outcome.tryComplete(ProbeResult.unreached("the TLS handshake of the check failed"));
        } else {
            outcome.tryComplete(check.kind().isGrpc() ? GrpcProbe.BROKEN : HttpProbe.BROKEN);
        }
    }
}
