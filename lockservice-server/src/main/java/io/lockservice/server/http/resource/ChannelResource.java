package io.lockservice.server.http.resource;

import io.lockservice.api.ProblemCode;
import io.lockservice.api.ProblemException;
import io.lockservice.server.http.channel.Channels;
import io.lockservice.server.http.exchange.Exchange;
import io.lockservice.server.http.transport.OwnConnection;
import java.util.Arrays;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * {@code GET /v1/channel}: the WebSocket handshake (RFC 6455, section 4.2). An invalid handshake gets an ordinary
 * reply.
 */
public record ChannelResource(Channels channels) {
    /** The WebSocket subprotocol, which is also the version of the message format. */
    public static final String PROTOCOL = "lockservice.v1";

    private static final String PROTOCOL_HEADER = "Sec-WebSocket-Protocol";
    private static final String VERSION_HEADER = "Sec-WebSocket-Version";
    private static final String KEY_HEADER = "Sec-WebSocket-Key";
    private static final String NOTICES_HEADER = "Lockservice-Notices";
    private static final String VERSION = "13";

    /** 16 bytes in Base64. */
    private static final Pattern KEY = Pattern.compile("[A-Za-z0-9+/]{22}==");

    public void open(Exchange exchange) {
        OwnConnection connection = exchange.ownConnection("a channel needs a connection of its own");
        if (exchange.header("Transfer-Encoding") != null) {
            // Even an empty body would be read first, and the handshake would then wait for its end.
            throw Replies.badField("header:Transfer-Encoding", "a channel is opened with a request without a body");
        }
        exchange.withoutBody(() -> {
            checkUpgrade(exchange);
            exchange.checkOrigin();
            checkHandshake(exchange);
            boolean acceptsDrain = lists(exchange.header(NOTICES_HEADER), "drain");
            // If this fails, Vert.x has already replied or the client has disconnected.
            connection
                    .toWebSocket()
                    .onSuccess(socket ->
                            channels.opened(socket, exchange.caller(), acceptsDrain, connection.becameChannel()));
        });
    }

    private static void checkUpgrade(Exchange exchange) {
        if (!lists(exchange.header("Upgrade"), "websocket") || !lists(exchange.header("Connection"), "upgrade")) {
            exchange.header("Upgrade", "websocket");
            exchange.header("Connection", "Upgrade");
            throw new ProblemException(
                    ProblemCode.UPGRADE_REQUIRED,
                    "a channel is a WebSocket: send Upgrade: websocket and Connection: Upgrade, or make each request by"
                            + " HTTP without a channel");
        }
        if (!VERSION.equals(exchange.header(VERSION_HEADER))) {
            exchange.header(VERSION_HEADER, VERSION);
            throw new ProblemException(
                    ProblemCode.UPGRADE_REQUIRED, "the version of the WebSocket protocol must be " + VERSION);
        }
    }

    private static void checkHandshake(Exchange exchange) {
        if (!lists(exchange.header(PROTOCOL_HEADER), PROTOCOL)) {
            throw Replies.badField(
                    "header:" + PROTOCOL_HEADER, "send " + PROTOCOL_HEADER + ": " + PROTOCOL + " to open a channel");
        }
        String key = exchange.header(KEY_HEADER);
        if (key == null || !KEY.matcher(key).matches()) {
            throw Replies.badField("header:" + KEY_HEADER, KEY_HEADER + " must be 16 bytes in Base64");
        }
    }

    private static boolean lists(@Nullable String header, String value) {
        return header != null
                && Arrays.stream(header.split(",", -1))
                        .anyMatch(each -> each.strip().equalsIgnoreCase(value));
    }
}
