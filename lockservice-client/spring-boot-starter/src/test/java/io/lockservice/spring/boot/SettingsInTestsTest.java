package io.lockservice.spring.boot;

import static io.lockservice.process.Waiting.until;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.lockservice.client.Session;
import io.lockservice.client.node.Nodes;
import io.lockservice.client.testkit.LockServiceTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.core.env.Environment;
import org.springframework.test.annotation.DirtiesContext;

/** An application's test imports from the test's cell, although its own address and credentials are for production. */
@SpringBootTest(
        classes = SettingsFixture.Starter.class,
        webEnvironment = SpringBootTest.WebEnvironment.NONE,
        properties = {
            "spring.application.name=orders",
            "spring.config.import=lockservice:",
            "lockservice.urls=ftp://production",
            "lockservice.bearer-token-file=missing.token",
            "spring.main.banner-mode=off"
        })
@LockServiceTest(replicas = 1)
@DirtiesContext
@Tag("long")
class SettingsInTestsTest {
    @Test
    void theTestWritesTheSettings(Session session, @Autowired Environment environment) throws InterruptedException {
        Nodes.of(session)
                .createFile("/ls/local/config/orders.yml", "size: 3".getBytes(UTF_8), false)
                .await();
        until("the change arrives", () -> "3".equals(environment.getProperty("size")));
    }
}
