package io.lockservice.client.soak;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.process.Programs;
import io.lockservice.server.FreePorts;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A Prometheus that watches a cell with the configuration and the alerts in {@code config}. */
final class Prometheus implements AutoCloseable {
    private final SoakCell cell;
    private final String address = "127.0.0.1:" + FreePorts.take(1).get(0);
    private final Process process;

    Prometheus(SoakCell cell) throws IOException {
        this.cell = cell;
        Files.copy(Path.of("../../config/alerts.yml"), cell.directory.resolve("alerts.yml"));
        String settings = Files.readString(Path.of("../../config/prometheus.yml"))
                .replace(
                        "localhost:7301, localhost:7302, localhost:7303",
                        cell.urls(cell.members).replace("https://", " "))
                .replace("# scheme", "scheme")
                .replace(
                        "# tls_config: {ca_file: authority.pem}",
                        "tls_config: {ca_file: '%s', cert_file: '%s', key_file: '%s'}"
                                .formatted(
                                        cell.certificates.authority(),
                                        cell.certificates.certificate("operator"),
                                        cell.certificates.key("operator")));
        process = Programs.start(
                List.of(
                        Programs.require("prometheus", "prometheus").toString(),
                        "--config.file=" + Files.writeString(cell.directory.resolve("prometheus.yml"), settings),
                        "--storage.tsdb.path=" + cell.directory.resolve("prometheus"),
                        "--web.listen-address=" + address),
                cell.directory.resolve("prometheus.log"));
    }

    JsonArray firedAlerts() throws IOException, InterruptedException {
        assertEquals(
                cell.members.size(), query("lockservice_replica_ready == 1").size(), "replicas that Prometheus sees");
        return query("count_over_time(ALERTS{alertstate='firing'}[1y])");
    }

    private JsonArray query(String expression) throws IOException, InterruptedException {
        URI uri = URI.create("http://" + address + "/api/v1/query?query=" + URLEncoder.encode(expression, UTF_8));
        String reply = cell.http
                .send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString())
                .body();
        return new JsonObject(reply).getJsonObject("data").getJsonArray("result");
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
