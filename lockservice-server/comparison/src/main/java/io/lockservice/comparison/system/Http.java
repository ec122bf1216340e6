package io.lockservice.comparison.system;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;

/** Asks servers about themselves. */
public final class Http {
    private static final Duration PATIENCE = Duration.ofSeconds(1);
    private static final HttpClient CLIENT = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(PATIENCE)
            .build();
    private static final ObjectMapper JSON = new ObjectMapper();

    private Http() {}

    /** The answer to a GET request, or a missing node if there is none. */
    public static JsonNode get(String url) {
        return send(HttpRequest.newBuilder(URI.create(url)));
    }

    /** The answer to a POST request, or a missing node if there is none. */
    public static JsonNode post(String url, String json) {
        return send(HttpRequest.newBuilder(URI.create(url)).POST(HttpRequest.BodyPublishers.ofString(json)));
    }

    private static JsonNode send(HttpRequest.Builder request) {
        try {
            HttpRequest whole = request.timeout(PATIENCE).build();
            expectOpenPort(whole.uri());
            HttpResponse<byte[]> response = CLIENT.send(whole, HttpResponse.BodyHandlers.ofByteArray());
            return response.statusCode() == 200 ? JSON.readTree(response.body()) : MissingNode.getInstance();
        } catch (IOException unreachable) {
            return MissingNode.getInstance();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return MissingNode.getInstance();
        }
    }

    /** Requests that fail are costly for the HTTP client. It would take a quarter of a core from the servers whose start it awaits. */
    private static void expectOpenPort(URI server) throws IOException {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(server.getHost(), server.getPort()), (int) PATIENCE.toMillis());
        }
    }
}
