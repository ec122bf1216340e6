package io.lockservice.server.http.resource;

import io.lockservice.api.ProblemCode;
import io.lockservice.api.ProblemException;
import io.lockservice.server.http.channel.ChannelOptions;
import io.lockservice.server.http.channel.Channels;
import io.lockservice.server.http.exchange.Exchange;
import io.lockservice.server.http.request.Header;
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

    private static final String VERSION = "13";

    /** 16 bytes in Base64. */
    private static final Pattern KEY = Pattern.compile("[A-Za-z0-9+/]{22}==");

    public void open(Exchange exchange) {
        OwnConnection connection = exchange.ownConnection("a channel needs a connection of its own");
        if (exchange.header(Header.TRANSFER_ENCODING) != null) {
            // Even an empty body would be read first, and the handshake would then wait for its end.
            throw Header.TRANSFER_ENCODING.refusal("a channel is opened with a request without a body");
        }
        exchange.withoutBody(() -> {
            checkUpgrade(exchange);
            exchange.checkOrigin();
            checkHandshake(exchange);
            ChannelOptions options = new ChannelOptions(
                    lists(exchange.header(Header.CHANNEL_NOTICES), "drain"),
                    lists(exchange.header(Header.CHANNEL_HEADERS), "common"),
                    lists(exchange.header(Header.CHANNEL_CHUNKS), "binary"));
            // If this fails, Vert.x has already replied or the client has disconnected.
            connection
                    .toWebSocket()
                    .onSuccess(
                            socket -> channels.opened(socket, exchange.caller(), options, connection.becameChannel()));
        });
    }

    private static void checkUpgrade(Exchange exchange) {
        if (!lists(exchange.header(Header.UPGRADE), "websocket")
                || !lists(exchange.header(Header.CONNECTION), "upgrade")) {
            exchange.header("Upgrade", "websocket");
            exchange.header("Connection", "Upgrade");
            throw new ProblemException(
                    ProblemCode.UPGRADE_REQUIRED,
                    "a channel is a WebSocket: send Upgrade: websocket and Connection: Upgrade, or make each request by"
                            + " HTTP without a channel");
        }
        if (!VERSION.equals(exchange.header(Header.WEBSOCKET_VERSION))) {
            exchange.header(Header.WEBSOCKET_VERSION.toString(), VERSION);
            throw new ProblemException(
                    ProblemCode.UPGRADE_REQUIRED, "the version of the WebSocket protocol must be " + VERSION);
        }
    }

    private static void checkHandshake(Exchange exchange) {
        if (!lists(exchange.header(Header.WEBSOCKET_PROTOCOL), PROTOCOL)) {
            throw Header.WEBSOCKET_PROTOCOL.refusal(
                    "send " + Header.WEBSOCKET_PROTOCOL + ": " + PROTOCOL + " to open a channel");
        }
        String key = exchange.header(Header.WEBSOCKET_KEY);
        if (key == null || !KEY.matcher(key).matches()) {
            throw Header.WEBSOCKET_KEY.refusal(Header.WEBSOCKET_KEY + " must be 16 bytes in Base64");
        }
    }

    private static boolean lists(@Nullable String header, String value) {
        return header != null
                && Arrays.stream(header.split(",", -1))
                        .anyMatch(each -> each.strip().equalsIgnoreCase(value));
    }
}
