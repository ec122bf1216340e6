package io.lockservice.spring.boot;

import static io.lockservice.process.Waiting.until;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.Operation;
import io.lockservice.client.protocol.Paths;
import io.lockservice.client.testkit.ClientNetwork;
import io.lockservice.client.testkit.LockServiceCell;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.context.PropertyPlaceholderAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.autoconfigure.ConfigurationPropertiesRebinderAutoConfiguration;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;

/** A cell for each class of tests, a directory of settings for each test, and applications named "shop" that import it. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ExtendWith(OutputCaptureExtension.class)
abstract class SettingsFixture {
    final LockServiceCell cell = LockServiceCell.builder().replicas(1).start();
    final LockServiceClient writer = cell.client("writer");
    final ClientNetwork network = cell.network("shop");
    String directory = "";
    private final List<ConfigurableApplicationContext> started = new ArrayList<>();

    @ImportAutoConfiguration({
        LockServiceAutoConfiguration.class,
        LockServiceSettingsAutoConfiguration.class,
        PropertyPlaceholderAutoConfiguration.class,
        RefreshAutoConfiguration.class,
        ConfigurationPropertiesRebinderAutoConfiguration.class
    })
    static class Starter {}

    @BeforeEach
    final void chooseDirectory() {
        directory = "/ls/local/" + UUID.randomUUID() + "/config";
    }

    @AfterEach
    final void stopApplications() {
        cell.repair();
        started.forEach(ConfigurableApplicationContext::close);
        started.clear();
    }

    @AfterAll
    final void stopCell() {
        cell.close();
    }

    /** The properties are on the command line, and so override all files. */
    ConfigurableApplicationContext start(Class<?> beans, String... properties) {
        return start(builder -> builder, beans, properties);
    }

    ConfigurableApplicationContext start(
            UnaryOperator<SpringApplicationBuilder> more, Class<?> beans, String... properties) {
        ConfigurableApplicationContext context = more.apply(new SpringApplicationBuilder(beans))
                .web(WebApplicationType.NONE)
                .registerShutdownHook(false)
                .properties(
                        "spring.main.banner-mode=off",
                        "spring.main.log-startup-info=false",
                        "spring.application.name=shop",
                        "spring.config.import=lockservice:" + directory,
                        "lockservice.urls=" + String.join(",", network.urls()),
                        "lockservice.client.follow-leader=false")
                .run(Stream.of(properties).map(each -> "--" + each).toArray(String[]::new));
        started.add(context);
        return context;
    }

    void write(String file, String text) {
        LockServiceCell.await(writer.execute(Operation.put(Paths.file(directory + "/" + file) + "?parents=true")
                .withBody(Buffer.buffer(text))));
    }

    /** Deletes a file, or with an empty name the directory. */
    void delete(String file) {
        String name = file.isEmpty() ? directory : directory + "/" + file;
        LockServiceCell.await(writer.execute(Operation.delete(Paths.node(name) + "?recursive=true")));
    }

    static void awaitLogged(CapturedOutput output, String words) {
        until("the log says " + words, () -> output.getAll().contains(words));
    }
}
