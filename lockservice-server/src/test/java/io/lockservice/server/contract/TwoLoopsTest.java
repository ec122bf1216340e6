package io.lockservice.server.contract;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** What differs if clients have an event loop of their own. */
@ContractTest.TwoLoops
final class TwoLoopsTest extends ContractTest {
    private static final byte[] NO_BODY = {};

    @Test
    void aReplicaThatHangsServesPagesButGivesNoSignOfLife() {
        CompletableFuture<Boolean> pong = new CompletableFuture<>();
        WebSocket channel = openChannel(pong);
        CompletableFuture<Boolean> hangs = new CompletableFuture<>();
        CompletableFuture<Boolean> continues = new CompletableFuture<>();
        cell.execute(1, () -> {
            hangs.complete(true);
            continues.join();
        });
        CompletableFuture<Answer> live;
        try {
            ContractCell.await(hangs);
            live = cell.begin(1, "GET", "/health/live", NO_BODY);
            ContractCell.await(channel.sendPing(ByteBuffer.allocate(0)));
            for (int i = 0; i < 10; i++) {
                assertEquals(
                        200,
                        ContractCell.await(cell.begin(1, "GET", "/v1/whoami", NO_BODY))
                                .status());
            }
            assertFalse(live.isDone());
            assertFalse(pong.isDone());
        } finally {
            continues.complete(true);
        }
        assertEquals(200, ContractCell.await(live).status());
        ContractCell.await(pong);
        channel.abort();
    }

    private static WebSocket openChannel(CompletableFuture<Boolean> pong) {
        WebSocket.Listener listener = new WebSocket.Listener() {
            @Override
            public CompletionStage<?> onPong(WebSocket from, ByteBuffer payload) {
                pong.complete(true);
                return pong;
            }
        };
        URI uri = URI.create(cell.urls().get(0).replace("http:", "ws:") + "/v1/channel");
        return ContractCell.await(HttpClient.newHttpClient()
                .newWebSocketBuilder()
                .subprotocols("lockservice.v1")
                .buildAsync(uri, listener));
    }
}
