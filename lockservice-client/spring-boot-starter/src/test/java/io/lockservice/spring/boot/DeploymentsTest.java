package io.lockservice.spring.boot;

import static io.lockservice.process.Capability.LINUX;
import static io.lockservice.process.Waiting.result;
import static io.lockservice.process.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.example.leaders.Importer;
import io.lockservice.Hold;
import io.lockservice.LockService;
import io.lockservice.WriteOption;
import io.lockservice.client.testkit.LockServiceCell;
import io.lockservice.client.testkit.LockServiceTest;
import io.lockservice.process.Needs;
import io.lockservice.process.Programs;
import io.lockservice.process.RunningProgram;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Import;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** Replaces an application with TERM, while the manual's importer is in a step and requests are inside their blocks. */
@Tag("long")
@Needs(LINUX)
@LockServiceTest(replicas = 1, cellPerTest = true)
class DeploymentsTest {
    private static final String STEP = "^imports record (\\d+)";
    private static final String LEDGER = "/ls/local/orders/ledger";
    private static final int REQUESTS = 3;

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final List<RunningProgram> started = new ArrayList<>();

    @EnableAutoConfiguration
    @RestController
    @Import(Importer.class)
    static class Shop {
        private final LockService cell;

        Shop(LockService cell) {
            this.cell = cell;
        }

        public static void main(String[] arguments) {
            SpringApplication.run(Shop.class, arguments);
        }

        /** Has a body, because Spring's graceful shutdown waits only for the handler, and Tomcat sends an empty reply after that. */
        @PostMapping("/{order}")
        String pay(@PathVariable("order") String order) throws InterruptedException {
            try (Hold hold = cell.lock("/ls/local/orders/" + order)) {
                System.out.println("pays " + order + " with token " + hold.token());
                try (Hold ledger = cell.lock(LEDGER)) {
                    cell.write("/ls/local/orders/paid", order, WriteOption.fencedBy(ledger));
                }
            }
            return "paid";
        }
    }

    @AfterEach
    void endPrograms() {
        started.forEach(RunningProgram::close);
    }

    @Test
    void oneDeployment(LockServiceCell cell) throws Exception {
        deploy(cell, 1);
    }

    @Test
    @Tag("clients")
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void twentyDeployments(LockServiceCell cell) throws Exception {
        deploy(cell, 20);
    }

    private void deploy(LockServiceCell cell, int deployments) throws Exception {
        try (LockService operator = LockService.connect(cell.urls())) {
            RunningProgram old = start(cell);
            long steps = 0;
            for (int i = 0; i < deployments; i++) {
                String port = port(old);
                old.fromNow().await(STEP);
                RunningProgram next = start(cell);
                until(
                        "the new instance queues",
                        () -> !operator.request("GET", "/v1/locks/ls/local/orders/locks/importer", "")
                                .contains("\"waiters\":[]"));
                stopUnderRequests(old, port, operator);
                // A step that was cut short has begun, and the next leader would begin it again.
                List<Long> begun = old.all(STEP).stream().map(Long::valueOf).toList();
                assertEquals(
                        LongStream.range(steps, steps + begun.size()).boxed().toList(), begun);
                steps += begun.size();
                assertEquals(steps, next.awaitNumber(STEP));
                old = next;
            }
            System.out.printf(
                    "spring: %d deployments, %d steps, %d requests served%n",
                    deployments, steps, deployments * REQUESTS);
        }
    }

    /** The requests wait for their second lock until the web server has begun to stop. */
    private void stopUnderRequests(RunningProgram program, String port, LockService operator) throws Exception {
        List<CompletableFuture<HttpResponse<String>>> replies = new ArrayList<>();
        Hold ledger = operator.lock(LEDGER);
        try (ledger) {
            for (int i = 0; i < REQUESTS; i++) {
                HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/order-" + i))
                        .POST(HttpRequest.BodyPublishers.noBody())
                        .build();
                replies.add(http.sendAsync(request, HttpResponse.BodyHandlers.ofString()));
                program.awaitLine("pays order-" + i);
            }
            program.fromNow().await(STEP);
            // Process.destroy would also close the program's output.
            program.process().toHandle().destroy();
            program.await("Commencing graceful shutdown");
        }
        for (var reply : replies) {
            int status = result(reply.thenApply(HttpResponse::statusCode).exceptionally(noReply -> 0));
            assertEquals(200, status, () -> program.rest().toString());
        }
        until("the old instance ends", () -> !program.process().isAlive());
        program.awaitEndOfOutput();
    }

    private static String port(RunningProgram program) {
        return until("it listens", () -> program.all("Tomcat started on port (\\d+)"), ports -> !ports.isEmpty())
                .get(0);
    }

    private RunningProgram start(LockServiceCell cell) throws IOException {
        List<String> command = Programs.java(
                Shop.class,
                System.getProperty("java.class.path"),
                List.of("-XX:+UseSerialGC", "-XX:+UnlockDiagnosticVMOptions", "-XX:-BytecodeVerificationRemote"));
        command.addAll(List.of(
                "--server.port=0",
                "--server.address=127.0.0.1",
                "--spring.application.name=orders",
                "--lockservice.registration.enabled=false",
                "--lockservice.urls=" + String.join(",", cell.urls())));
        RunningProgram program = new RunningProgram(new ProcessBuilder(command).redirectErrorStream(true));
        started.add(program);
        return program;
    }
}
