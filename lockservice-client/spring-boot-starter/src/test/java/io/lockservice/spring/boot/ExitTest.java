package io.lockservice.spring.boot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.client.testkit.LockServiceCell;
import io.lockservice.client.testkit.LockServiceTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.Banner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.EventListener;
import org.springframework.core.annotation.Order;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.event.OnGrantedEvent;
import org.springframework.integration.leader.event.OnRevokedEvent;

/** A listener ends the process. Its exit status stays, the other listeners are called, and the locks are free. */
@Tag("slow")
@LockServiceTest(replicas = 1)
class ExitTest {
    private static final List<String> ROLES = List.of("dispatcher", "cleaner");

    /** Ends itself when it leads in both roles. */
    record Ending(ConfigurableApplicationContext context, List<Context> roles) {
        private static final CountDownLatch STARTED = new CountDownLatch(1);

        public static void main(String[] arguments) {
            new SpringApplicationBuilder(Ending.class, Instances.Starter.class)
                    .web(WebApplicationType.NONE)
                    .bannerMode(Banner.Mode.OFF)
                    .run(arguments);
            STARTED.countDown();
        }

        private String how() {
            return context.getEnvironment().getRequiredProperty("how");
        }

        @EventListener
        void granted(OnGrantedEvent event) {
            Instances.workUntil(STARTED);
            if (!roles.stream().allMatch(Context::isLeader)) {
                return;
            }
            switch (how()) {
                case "close" -> context.close();
                case "exit" -> System.exit(7);
                case "daemon" -> {
                    Thread daemon = new Thread(this::exit);
                    daemon.setDaemon(true);
                    daemon.start();
                }
                default -> event.getContext().yield();
            }
        }

        /** The stop revokes the other role, whose listener then ends the application too. */
        @Order(1)
        @EventListener
        void revoked(OnRevokedEvent event) {
            if (how().equals("revoked")) {
                exit();
            }
        }

        private void exit() {
            System.exit(SpringApplication.exit(context, () -> 7));
        }

        @Order(2)
        @EventListener
        void stopWork(OnRevokedEvent event) {
            System.out.println(event.getRole() + " has stopped");
        }
    }

    @ParameterizedTest
    @CsvSource({"close, 0", "exit, 7", "revoked, 7", "daemon, 7"})
    void aListenerEndsTheProcess(String how, int status, LockServiceCell cell, @TempDir Path directory)
            throws Exception {
        Instances instances = new Instances(cell);
        Path log = directory.resolve("log");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Ending.class.getName(),
                        "--how=" + how,
                        "--lockservice.urls=" + String.join(",", cell.urls()),
                        "--lockservice.directory=" + instances.directory,
                        "--lockservice.leader.roles=" + String.join(",", ROLES),
                        "--lockservice.session.lease=60s",
                        "--spring.lifecycle.timeout-per-shutdown-phase=1h")
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            boolean hasEnded = process.waitFor(2, TimeUnit.MINUTES);
            String output = Files.readString(log);
            assertTrue(hasEnded, output);
            assertEquals(status, process.exitValue(), output);
            for (String role : ROLES) {
                assertTrue(output.contains(role + " has stopped"), output);
                assertEquals("", instances.holder(instances.directory + "/locks/" + role), output);
            }
        } finally {
            process.destroyForcibly();
        }
    }
}
