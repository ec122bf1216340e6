package io.lockservice.spring.boot;

import static io.lockservice.process.Waiting.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.example.orders.OrdersApplication;
import com.example.reports.ShedLockJob;
import io.lockservice.LockService;
import io.lockservice.client.cli.Main;
import io.lockservice.local.LocalCell;
import io.lockservice.process.Programs;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.integration.support.locks.LockRegistry;

/** The starter's defaults need no permissions besides those of {@code lockctl app add}. */
@Tag("long")
@Timeout(300)
@ExtendWith(OutputCaptureExtension.class)
class SecuredApplicationTest {
    private final Path directory;
    private final LocalCell cell;

    SecuredApplicationTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        LocalCell.writeTokens(directory, "operator");
        cell = new LocalCell(directory, 1, "journal: {segmentBytes: 16777216}\nsecurity: {tokens: tokens.txt}\n");
    }

    private void lockctl(String line) throws Exception {
        List<String> command = new ArrayList<>(Programs.java(Main.class));
        command.addAll(List.of((line + " --timeout 60").split(" ")));
        ProcessBuilder program = new ProcessBuilder(command).directory(directory.toFile());
        program.environment().put("LOCKSERVICE_CELL", cell.replica(1).url());
        program.environment().put("LOCKSERVICE_BEARER_TOKEN", LocalCell.tokenOf("operator"));
        Path log = directory.resolve("lockctl.log");
        assertEquals(0, Programs.start(program, log).waitFor(), Files.readString(log));
    }

    private void configure(String file, String text) {
        HttpResponse<String> reply = cell.send(
                1,
                "PUT",
                "/v1/files/ls/local/config/" + file,
                text,
                "Authorization",
                "Bearer " + LocalCell.tokenOf("operator"));
        assertTrue(reply.statusCode() < 300, reply::body);
    }

    private ConfigurableApplicationContext start(String name, String profiles) {
        return new SpringApplicationBuilder(OrdersApplication.class, ShedLockJob.class)
                .run(
                        "--server.port=0",
                        "--spring.application.name=" + name,
                        "--spring.profiles.active=" + profiles,
                        "--spring.config.import=lockservice:",
                        "--lockservice.leader.role=cleaner",
                        "--lockservice.registration.drain-time=0s",
                        "--lockservice.bearer-token-file=" + directory.resolve(name + ".token"),
                        "--lockservice.urls=" + cell.replica(1).url());
    }

    private boolean isHeld(String lock) {
        return cell.send(1, "GET", "/v1/locks", "", "Authorization", "Bearer " + LocalCell.tokenOf("operator"))
                .body()
                .contains("\"/ls/test/" + lock + "\"");
    }

    @Test
    void twoApplicationsUseAllDefaults(CapturedOutput output) throws Exception {
        try (LocalCell _ = cell.started()) {
            lockctl("app add orders --publish");
            lockctl("app add orders-eu");
            cell.reload(1);
            lockctl("acl check");
            configure("application.yml", "shared: 1");
            configure("application-prod.properties", "shared-profile=2");
            configure("orders.yaml", "own: 3");
            configure("orders-prod.yml", "own-profile: 4");
            configure("orders-eu.yml", "own: 5");

            try (ConfigurableApplicationContext orders = start("orders", "prod");
                    ConfigurableApplicationContext europe = start("orders-eu", "")) {
                assertEquals(
                        "1 2 3 4",
                        orders.getEnvironment()
                                .resolvePlaceholders("${shared} ${shared-profile} ${own} ${own-profile}"));
                assertEquals("1 5", europe.getEnvironment().resolvePlaceholders("${shared} ${own}"));
                // The starter also reads its files once a minute, so the deadline shows that the watch works.
                configure("orders-eu-default.yml", "own: 6");
                configure("application.yml", "shared: 7");
                long start = System.nanoTime();
                until(
                        "the changes arrive",
                        () -> europe.getEnvironment()
                                .resolvePlaceholders("${own} ${shared}")
                                .equals("6 7"));
                assertThat(TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - start))
                        .isLessThan(40);

                for (String lock : List.of("locks/dispatcher", "locks/cleaner", "shedlock/cleanup")) {
                    until(lock + " is held", () -> isHeld("orders/" + lock));
                }
                until("the job runs", () -> output.getAll().contains("only this instance writes the report now"));
                Lock lock = orders.getBean(LockRegistry.class).obtain("import");
                assertTrue(lock.tryLock(1, TimeUnit.MINUTES));
                lock.unlock();

                DiscoveryClient discovery = europe.getBean(DiscoveryClient.class);
                until("both services are found", () -> discovery.getServices().size() == 2);
                until("orders is up", () -> discovery.getInstances("orders").size() == 1);
                assertEquals(
                        List.of("orders"), orders.getBean(DiscoveryClient.class).getServices());
                assertThat(output.getAll()).doesNotContain("lacks the permission");

                assertThatThrownBy(() -> orders.getBean(LockService.class).read("/ls/local/config/orders-eu.yml"))
                        .hasMessageContaining("lacks the permission read");
            }
        }
    }
}
