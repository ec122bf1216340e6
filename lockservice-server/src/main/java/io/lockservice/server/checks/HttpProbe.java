package io.lockservice.server.checks;

import io.lockservice.api.HealthyReply;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestEncoder;
import io.netty.handler.codec.http.HttpVersion;
import io.vertx.core.Promise;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Sends a GET, and reads the final status. Keeps only the start of each line, so long headers need no memory. */
final class HttpProbe extends SimpleChannelInboundHandler<ByteBuf> {
    static final ProbeResult BROKEN =
            ProbeResult.unreached("the connection of the check failed, or the reply was not HTTP");

    private static final Pattern STATUS_LINE = Pattern.compile("HTTP/1\\.[01] ([1-9][0-9][0-9]) ?");
    private static final int KEPT_CHARS = "HTTP/1.1 200 ".length();
    private static final int SWITCHING_PROTOCOLS = 101;
    private static final int NONE = 0;

    private final Promise<ProbeResult> outcome;
    private final StringBuilder line = new StringBuilder();
    private int status = NONE;
    private int bytes;
    private int lines;

    private HttpProbe(Promise<ProbeResult> outcome) {
        this.outcome = outcome;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // A failure ends the connection, and with it the probe.
    static void start(ChannelPipeline pipeline, String path, HttpHeaders headers, Promise<ProbeResult> outcome) {
        HttpRequest request = new DefaultFullHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, path);
        request.headers().set(headers);
        pipeline.addLast(new HttpRequestEncoder(), new HttpProbe(outcome));
        pipeline.writeAndFlush(request);
    }

    static ProbeResult ofStatus(int status) {
        return HealthyReply.is(status) ? ProbeResult.PASSED : ProbeResult.failed("the check got HTTP " + status);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf in) {
        in.forEachByte(this::read);
    }

    /** Returns whether to read on. */
    private boolean read(byte next) {
        if (++bytes > ReplyLimit.MAX_HEADER_BYTES || lines == ReplyLimit.MAX_PARTS) {
            if (status == NONE && line.length() == KEPT_CHARS) {
                // The status line itself may be that long.
                lineEnded();
            }
            outcome.tryComplete(isFinal() ? ofStatus(status) : ReplyLimit.TOO_LONG);
            return false;
        } else if (next == '\n') {
            lineEnded();
            line.setLength(0);
            lines++;
            return !outcome.future().isComplete();
        } else if (next != '\r' && line.length() < KEPT_CHARS) {
            line.append((char) next);
        }
        return true;
    }

    private void lineEnded() {
        if (status == NONE && !line.isEmpty()) {
            Matcher first = STATUS_LINE.matcher(line);
            if (first.matches()) {
                status = Integer.parseInt(first.group(1));
            } else {
                outcome.tryComplete(BROKEN);
            }
        } else if (line.isEmpty() && isFinal()) {
            outcome.tryComplete(ofStatus(status));
        } else if (line.isEmpty()) {
            status = NONE;
        }
    }

    /** Another reply follows an interim one, such as 103 Early Hints. */
    private boolean isFinal() {
        return status / 100 > 1 || status == SWITCHING_PROTOCOLS;
    }
}
