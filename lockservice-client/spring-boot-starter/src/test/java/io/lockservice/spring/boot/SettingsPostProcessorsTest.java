package io.lockservice.spring.boot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.cloud.context.encrypt.EncryptorFactory;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.io.DefaultResourceLoader;

/** What a change does with the application's own post-processors. */
@Tag("long")
class SettingsPostProcessorsTest extends SettingsFixture {
    private static final String EXPORTED = "shop.exported";

    /** The entry of {@code spring.factories} for the interface that this Spring Boot calls. */
    private static final String GREETER = SpringBootVersion.getVersion().startsWith("3.")
            ? "org.springframework.boot.env.EnvironmentPostProcessor=" + Boot3Greeter.class.getName()
            : "org.springframework.boot.EnvironmentPostProcessor=io.lockservice.spring.boot.Boot4Greeter";

    static class Boot3Greeter extends Greeter implements org.springframework.boot.env.EnvironmentPostProcessor {}

    abstract static class Greeter {
        public void postProcessEnvironment(ConfigurableEnvironment environment, SpringApplication application) {
            String name = environment.getProperty("guest", "nobody");
            System.setProperty(EXPORTED, name);
            environment
                    .getPropertySources()
                    .addFirst(new MapPropertySource(
                            "greeter",
                            Map.of(
                                    "greeting",
                                    "hello " + name,
                                    "id",
                                    UUID.randomUUID().toString())));
        }
    }

    /** With an encrypted address, the start reads the cell after the post-processors. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyWhatComesFromAcceptedFilesChanges(boolean isEncrypted, @TempDir Path classes, CapturedOutput output)
            throws IOException {
        Files.writeString(Files.createDirectory(classes.resolve("META-INF")).resolve("spring.factories"), GREETER);
        write("shop.yml", "guest: Ann");
        String plain = String.join(",", network.urls());
        String urls = isEncrypted
                ? "{cipher}" + new EncryptorFactory().create("example").encrypt(plain)
                : plain;
        try (URLClassLoader loader = new URLClassLoader(
                new URL[] {classes.toUri().toURL()}, getClass().getClassLoader())) {
            Environment environment = start(
                            builder -> builder.resourceLoader(new DefaultResourceLoader(loader)),
                            Starter.class,
                            "encrypt.key=example",
                            "lockservice.urls=" + urls)
                    .getEnvironment();
            String id = environment.getProperty("id");
            write("shop.yml", "guest: Bob");
            awaitLogged(output, "gives new values");
            assertEquals("hello Bob " + id, environment.resolvePlaceholders("${greeting} ${id}"));
            write("shop.yml", "guest: Eve\nlogging.level.a: loud");
            awaitLogged(output, "rejects the change");
            assertEquals("hello Bob Bob", environment.resolvePlaceholders("${greeting} ${" + EXPORTED + "}"));
        } finally {
            System.clearProperty(EXPORTED);
        }
    }
}
