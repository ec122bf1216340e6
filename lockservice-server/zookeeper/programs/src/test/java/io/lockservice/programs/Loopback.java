package io.lockservice.programs;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.lockservice.server.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/** The ports on this machine that one kind of listener has, one for each process. Processes count from 1. */
record Loopback(List<Integer> ports) {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final Duration PATIENCE = Duration.ofSeconds(15);
    private static final ObjectMapper JSON = new ObjectMapper();

    /** Finds a free port for each of these processes. */
    static Loopback freeFor(List<Integer> processes) {
        return new Loopback(FreePorts.take(processes.size()));
    }

    int port(int id) {
        return ports.get(id - 1);
    }

    String address(int id) {
        return "127.0.0.1:" + port(id);
    }

    /** The addresses of these processes, with commas between them. */
    String addresses(List<Integer> ids) {
        return ids.stream().map(this::address).collect(Collectors.joining(","));
    }

    JsonNode get(int id, String path) throws IOException, InterruptedException {
        return JSON.readTree(send(id, "GET", path, ""));
    }

    /** Sends an HTTP request, and returns the body of the reply. Fails unless the status tells of success. */
    String send(int id, String method, String path, String body) throws IOException, InterruptedException {
        HttpResponse<String> reply = HTTP.send(
                HttpRequest.newBuilder(URI.create("http://" + address(id) + path))
                        .method(method, HttpRequest.BodyPublishers.ofString(body))
                        .header("Content-Type", "application/json")
                        .timeout(PATIENCE)
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        if (reply.statusCode() / 100 != 2) {
            throw new IOException(reply + ": " + reply.body());
        }
        return reply.body();
    }
}
