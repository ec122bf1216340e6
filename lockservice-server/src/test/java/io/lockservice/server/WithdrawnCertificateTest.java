package io.lockservice.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.local.LocalCell;
import io.lockservice.server.http.resource.ChannelResource;
import io.lockservice.server.tls.TestAuthority;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.WebSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An operator withdraws the certificate of a client from a cell that runs. */
@Timeout(120)
@Tag("long")
class WithdrawnCertificateTest {
    private final TestAuthority authority = new TestAuthority("authority");

    @Test
    void itsConnectionsAndChannelsEndAndNoOthers(@TempDir Path directory) throws Exception {
        Path certs = Files.createDirectory(directory.resolve("certs"));
        authority.replicas(certs, true, 1);
        TestAuthority.Owner stolen = authority.sign("billing");
        HttpClient former = client(stolen);
        HttpClient renewed = client(authority.sign("billing"));
        try (LocalCell cell = new LocalCell(directory, 1, "tls: {http: true}")) {
            cell.start(1);
            String url = cell.replica(1).url();
            assertEquals(200, whoami(former, url).statusCode());
            CompletableFuture<Integer> formerChannel = openChannel(former, url);
            CompletableFuture<Integer> renewedChannel = openChannel(renewed, url);

            Files.move(stolen.write(directory, "billing"), certs.resolve("withdrawn.txt"));
            assertEquals(1001, formerChannel.get(60, TimeUnit.SECONDS));
            for (HttpClient each : new HttpClient[] {former, client(stolen)}) {
                HttpResponse<String> refused = whoami(each, url);
                assertEquals(401, refused.statusCode());
                assertTrue(refused.body().contains("certificate of 'billing' was revoked"), refused.body());
            }
            assertEquals(200, whoami(renewed, url).statusCode());
            assertEquals(0, renewedChannel.getNow(0));
        }
    }

    private HttpClient client(TestAuthority.Owner owner) throws Exception {
        return HttpClient.newBuilder().sslContext(authority.trustedBy(owner)).build();
    }

    private static HttpResponse<String> whoami(HttpClient client, String url) throws Exception {
        return client.send(
                HttpRequest.newBuilder(URI.create(url + "/v1/whoami")).build(), BodyHandlers.ofString());
    }

    /** The result is the code with which the replica closes the channel. */
    private static CompletableFuture<Integer> openChannel(HttpClient client, String url) throws Exception {
        CompletableFuture<Integer> closed = new CompletableFuture<>();
        client.newWebSocketBuilder()
                .subprotocols(ChannelResource.PROTOCOL)
                .buildAsync(URI.create(url.replace("https", "wss") + "/v1/channel"), new WebSocket.Listener() {
                    @Override
                    public @Nullable CompletionStage<?> onClose(WebSocket socket, int code, String reason) {
                        closed.complete(code);
                        return null;
                    }
                })
                .get(60, TimeUnit.SECONDS);
        return closed;
    }
}
