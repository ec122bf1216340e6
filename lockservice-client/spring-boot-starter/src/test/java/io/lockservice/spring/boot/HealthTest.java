package io.lockservice.spring.boot;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.lockservice.client.LockServiceClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** The health of the cell, which needs Spring Boot 4. */
class HealthTest {
    /** Accepts connections and never answers. Without it, the applications would use the cell of this machine, if any. */
    private final ServerSocket silent = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());

    private final String url = "http://127.0.0.1:" + silent.getLocalPort();
    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withPropertyValues("lockservice.urls=" + url)
            .withConfiguration(AutoConfigurations.of(
                    LockServiceAutoConfiguration.class, LockServiceHealthAutoConfiguration.class));

    HealthTest() throws IOException {}

    @AfterEach
    void close() throws IOException {
        silent.close();
    }

    @Test
    void itCallsTheCellOnlyWhenItIsAsked() throws IOException {
        application.run(context -> assertNotNull(context.getBean(HealthIndicator.class)));
        silent.setSoTimeout(1);
        assertThrows(SocketTimeoutException.class, silent::accept);
    }

    @ParameterizedTest
    @CsvSource({
        "lockservice.enabled=false, 0",
        "management.health.lockservice.enabled=false, 0",
        "management.health.lockservice.enabled=, 1"
    })
    void itCanBeSwitchedOff(String property, int indicators) {
        application
                .withPropertyValues(property)
                .run(context -> assertEquals(
                        indicators,
                        context.getBeansOfType(HealthIndicator.class).size()));
    }

    @Test
    void theClientSendsItsTokenAndHealthShowsTheCell(@TempDir Path files) throws IOException {
        Path token = Files.writeString(files.resolve("token"), "secret\n");
        HttpServer replica = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        replica.createContext("/v1/cell", exchange -> {
            boolean known = "Bearer secret".equals(exchange.getRequestHeaders().getFirst("Authorization"));
            byte[] cell = "{\"cell\":\"a\",\"leader\":2,\"replicas\":[{},{},{}],\"faultTolerance\":1}".getBytes(UTF_8);
            exchange.getResponseHeaders().add("Content-Type", "application/json");
            exchange.getResponseHeaders().add("Lockservice-Replica", "2");
            exchange.sendResponseHeaders(known ? 200 : 401, cell.length);
            exchange.getResponseBody().write(cell);
            exchange.close();
        });
        replica.start();
        application
                .withPropertyValues(
                        "lockservice.urls=http://127.0.0.1:"
                                + replica.getAddress().getPort(),
                        "lockservice.client.channel=false",
                        "lockservice.bearer-token-file=" + token)
                .run(context -> assertEquals(
                        Health.up()
                                .withDetail("cell", "a")
                                .withDetail("leader", 2)
                                .withDetail("replicas", 3)
                                .withDetail("faultTolerance", 1)
                                .build(),
                        context.getBean(HealthIndicator.class).health()));
        replica.stop(0);
    }

    @Test
    void aCellThatDoesNotAnswerIsDown() {
        try (LockServiceClient client = LockServiceClient.connect(url)) {
            Health health = Objects.requireNonNull(new CellHealthIndicator(client, 1).health());
            assertEquals(Status.DOWN, health.getStatus());
            assertTrue(health.getDetails().containsKey("error"));
        }
    }
}
