package io.lockservice.server.checks;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.HttpConversionUtil;
import io.vertx.core.Promise;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** Calls {@code grpc.health.v1.Health/Check}. Each of its two messages has one field, so they need no library. */
final class GrpcProbe extends Http2FrameAdapter {
    static final ProbeResult BROKEN =
            ProbeResult.unreached("the connection of the check failed, or the reply was not gRPC");

    private static final int STREAM = 3;

    /** Before each message: whether it is compressed, and its length. */
    private static final int PREFIX_BYTES = 5;

    // Protobuf's tags for field 1, as a text and as a number.
    private static final int SERVICE_TAG = 0x0a;
    private static final int STATUS_TAG = 0x08;

    private static final int SERVING = 1;
    private static final int NOT_SERVING = 2;

    private final Promise<ProbeResult> outcome;
    private final ByteBuffer reply = ByteBuffer.allocate(PREFIX_BYTES + 2);

    private GrpcProbe(Promise<ProbeResult> outcome) {
        this.outcome = outcome;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // A failure ends the connection, and with it the probe.
    static void start(
            ChannelPipeline pipeline, boolean isTls, String service, HttpHeaders given, Promise<ProbeResult> outcome) {
        Http2Headers headers = new DefaultHttp2Headers()
                .method("POST")
                .scheme(isTls ? "https" : "http")
                .authority(given.get(HttpHeaderNames.HOST))
                .path("/grpc.health.v1.Health/Check");
        HttpConversionUtil.toHttp2Headers(given, headers);
        headers.set(HttpHeaderNames.CONTENT_TYPE, "application/grpc").set(HttpHeaderNames.TE, "trailers");
        Http2ConnectionHandler http2 = new Http2ConnectionHandlerBuilder()
                .server(false)
                .initialSettings(new Http2Settings().pushEnabled(false).maxHeaderListSize(ReplyLimit.MAX_HEADER_BYTES))
                .gracefulShutdownTimeoutMillis(0)
                .frameListener(new GrpcProbe(outcome))
                .build();
        ChannelHandlerContext context =
                pipeline.addLast(ReplyLimit.ofHttp2(outcome), http2).context(http2);
        http2.encoder().writeHeaders(context, STREAM, headers, 0, false, context.newPromise());
        http2.encoder().writeData(context, STREAM, request(service), 0, true, context.newPromise());
        http2.flush(context);
    }

    private static ByteBuf request(String service) {
        byte[] name = service.getBytes(StandardCharsets.UTF_8);
        ByteBuf out = Unpooled.buffer().writeZero(PREFIX_BYTES).writeByte(SERVICE_TAG);
        int length = name.length;
        for (; length > 0x7f; length >>>= 7) {
            out.writeByte(length | 0x80);
        }
        out.writeByte(length).writeBytes(name);
        return out.setInt(1, out.readableBytes() - PREFIX_BYTES);
    }

    @Override
    public int onDataRead(ChannelHandlerContext context, int stream, ByteBuf data, int padding, boolean isLast) {
        while (data.isReadable() && reply.hasRemaining()) {
            reply.put(data.readByte());
        }
        if (isLast) {
            outcome.tryComplete(BROKEN);
        }
        return 0;
    }

    @Override
    public void onHeadersRead(
            ChannelHandlerContext context,
            int stream,
            Http2Headers headers,
            int dependency,
            short weight,
            boolean isExclusive,
            int padding,
            boolean isLast) {
        int http = headers.getInt(Http2Headers.PseudoHeaderName.STATUS.value(), 0);
        Integer grpc = headers.getInt("grpc-status");
        if (isLast && grpc != null) {
            outcome.tryComplete(grpc == 0 ? ofReply() : ofError(grpc));
        } else if (http / 100 > 2) {
            outcome.tryComplete(HttpProbe.ofStatus(http));
        } else if (isLast) {
            outcome.tryComplete(BROKEN);
        }
    }

    @Override
    public void onRstStreamRead(ChannelHandlerContext context, int stream, long error) {
        outcome.tryComplete(BROKEN);
    }

    private ProbeResult ofReply() {
        boolean hasStatus = reply.get(0) == 0 && reply.get(PREFIX_BYTES) == STATUS_TAG;
        return switch (hasStatus ? reply.get(PREFIX_BYTES + 1) : 0) {
            case SERVING -> ProbeResult.PASSED;
            case NOT_SERVING -> ProbeResult.failed("the check got NOT_SERVING");
            default -> ProbeResult.failed("the check got a health status other than SERVING");
        };
    }

    private static ProbeResult ofError(int code) {
        String meaning = switch (code) {
            case 5 -> ": the server does not know this service";
            case 7, 16 -> ": the server rejects the check's credentials";
            case 12 -> ": the server has no health service";
            default -> "";
        };
        return ProbeResult.failed("the check got gRPC status " + code + meaning);
    }
}
