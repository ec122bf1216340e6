package io.lockservice.spring.boot;

import static io.lockservice.process.Waiting.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.lockservice.LockService;
import io.lockservice.client.Operation;
import io.lockservice.client.protocol.Paths;
import io.lockservice.client.testkit.LockServiceCell;
import io.lockservice.spring.boot.config.SettingsException;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.Environment;
import org.springframework.core.env.StandardEnvironment;

/** What an application reads at its start. */
@Tag("long")
class SettingsImportTest extends SettingsFixture {
    private static final String IMPATIENT = "lockservice.client.operation-timeout=500ms";

    private Environment environment(String... properties) {
        return start(Starter.class, properties).getEnvironment();
    }

    private String refusal(String... properties) {
        return String.valueOf(assertThrows(SettingsException.class, () -> environment(properties))
                .getMessage());
    }

    /** Each file has the keys of all stronger files, and one key more, for which it must win. */
    @Test
    void theOrderIsThatOfSpringCloudConsul(@TempDir Path local) throws IOException {
        List<String> strongestFirst = List.of(
                "shop-eu.yml",
                "application-eu.yml",
                "shop-prod.yml",
                "application-prod.yml",
                "local/application-prod.yml",
                "shop.properties",
                "shop.yml",
                "shop.yaml",
                "application.yml",
                "local/application.yml");
        StringBuilder keys = new StringBuilder();
        for (int i = 0; i < strongestFirst.size(); i++) {
            String file = strongestFirst.get(i);
            String text = keys.append("key" + i + ": FILE\n").toString().replace("FILE", file);
            if (file.startsWith("local/")) {
                String imports = "spring.config.import: 'lockservice:" + directory + "/'\n";
                Files.writeString(
                        local.resolve(file.substring("local/".length())), file.contains("-") ? text : text + imports);
            } else {
                write(file, text + "argument: cell\n");
            }
        }
        write("other.yml", "key0: other");
        write("shop-test.yml", "key0: test");
        Environment environment = environment(
                "spring.config.import=",
                "spring.config.location=" + local.toUri(),
                "spring.profiles.active=prod,eu",
                "argument=command line");
        for (int i = 0; i < strongestFirst.size(); i++) {
            assertEquals(strongestFirst.get(i), environment.getProperty("key" + i));
        }
        assertEquals("command line", environment.getProperty("argument"));
    }

    /** The same import of the same files, once from a disk and once from the cell, gives the same order of all files. */
    @ParameterizedTest
    @ValueSource(strings = {"application.yml", "application-prod.yml", "command line"})
    void theOrderIsThatOfALocalImport(String importer, @TempDir Path local) throws IOException {
        for (String name : List.of("application", "before", "db", "after")) {
            for (String file : List.of(name + ".yml", name + "-prod.yml")) {
                Files.writeString(local.resolve(file), "file: " + file + "\n");
                write(file, "file: " + file);
            }
        }
        List<List<Object>> orders = new ArrayList<>();
        for (String place : List.of(local.toUri().toString(), "lockservice:" + directory + "/")) {
            String imports = "%1$sbefore.yml,%2$sdb.yml,%1$safter.yml".formatted(local.toUri(), place);
            Files.writeString(local.resolve(importer), "file: " + importer + "\nspring.config.import: " + imports);
            String argument = "spring.config.import=" + (importer.endsWith(".yml") ? "" : imports);
            orders.add(start(
                            Starter.class,
                            argument,
                            "spring.config.location=" + local.toUri(),
                            "spring.profiles.active=prod")
                    .getEnvironment()
                    .getPropertySources()
                    .stream()
                    .skip(1)
                    .flatMap(source -> Stream.ofNullable(source.getProperty("file")))
                    .toList());
        }
        assertThat(orders.get(1)).hasSize(8).isEqualTo(orders.get(0));
    }

    @Test
    void documentsFollowTheProfilesAndListsAreReplacedWhole() {
        write("application.properties", "a=plain\n#---\nspring.config.activate.on-profile=prod\na=prod\n");
        write("shop.yml", """
                hosts: [a, b, c]
                b: plain
                ---
                spring.config.activate.on-profile: prod & !eu
                hosts: [d]
                ---
                spring.config.activate.on-profile: [test, eu]
                b: test
                ---
                spring.config.activate.on-cloud-platform: heroku
                b: heroku
                """);
        Environment environment = environment("spring.profiles.active=prod");
        assertEquals("prod", environment.getProperty("a"));
        assertEquals("plain", environment.getProperty("b"));
        assertEquals(
                List.of("d"),
                Binder.get(environment)
                        .bind("hosts", Bindable.listOf(String.class))
                        .get());
    }

    @Test
    void aLaterImportWinsAndMayNameOneFile() {
        write("application.yml", "a: shared\nb: shared\nc: shared\nd: shared");
        write("Bücher 1.yml", "d: named");
        write("team/db.yml", "a: db\nb: db");
        write("team/db-default.yml", "b: default profile");
        Environment environment = environment(
                "lockservice.config.name=Bücher 1",
                "spring.config.import=lockservice:%1$s,lockservice:%1$s/team/db.yml,optional:lockservice:%1$s/no.yml"
                        .formatted(directory));
        assertEquals("db,default profile,shared,named", environment.resolvePlaceholders("${a},${b},${c},${d}"));
    }

    @Test
    void theSettingsAreInTimeForLoggingAndForTheStarter(CapturedOutput output) {
        write("shop.yml", """
                logging.level.settings.sample: trace
                lockservice.instance-id: from-the-cell
                spring.profiles.active: prod
                """);
        ConfigurableApplicationContext context = start(Starter.class);
        assertThat(LoggerFactory.getLogger("settings.sample").isTraceEnabled()).isTrue();
        assertEquals("from-the-cell", context.getBean(ApplicationIdentity.class).instance());
        assertNull(context.getEnvironment().getProperty("spring.profiles.active"));
        assertThat(output).contains("shop.yml, line 3: spring.profiles.active has no effect in the cell");
    }

    @Test
    void withoutFilesTheLogSaysWhichWereExpected(CapturedOutput output) {
        write("shop.yml.txt", "a: 1");
        assertNull(environment().getProperty("a"));
        assertThat(output).contains("The cell has no settings", directory + "/shop.yml,");
        assertThat(refusal("spring.config.import=lockservice:" + directory + "/db.yml"))
                .contains(directory + "/db.yml does not exist");
    }

    @Test
    void aBrokenFileEndsTheStartEvenIfItIsOptional(CapturedOutput output) {
        write("shop.yml", "a: 1\nb: [\nc: 2\n");
        assertThat(refusal("spring.config.import=optional:lockservice:" + directory))
                .contains(directory + "/shop.yml, line 4", "from line 2");
        assertThat(output).contains("APPLICATION FAILED TO START", "shop.yml, line 4");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "/shop.yml"})
    void settingsThatTheApplicationMayNotReadAreNotTakenForMissing(String below) {
        write("shop.yml", "a: 1");
        LockServiceCell.await(writer.execute(
                Operation.put(Paths.acl(directory + below) + "?recursive=true").json(JsonObject.of("read", "nobody"))));
        assertThat(refusal("spring.config.import=optional:lockservice:" + directory))
                .contains("may read the directory");
    }

    @Test
    void aDirectoryWithTheNameOfAFileIsNoFile() {
        write("shop.yml", "a: 1");
        write("application.yml/other", "");
        assertEquals("1", environment().getProperty("a"));
    }

    @Test
    void aDocumentForAProfileInTheOldSpellingIsNotAppliedToAll() {
        write("shop.yml", "a: 1\n---\nspring.profiles: prod\na: 2\n");
        assertThat(refusal()).contains("shop.yml, line 3", "spring.config.activate.on-profile");
    }

    @ParameterizedTest
    @ValueSource(strings = {"localhost:7301", "config", "/ls/local/a;/ls/local/b"})
    void aLocationMustBeOneName(String location) {
        assertThat(refusal("spring.config.import=lockservice:" + location)).contains(location, "lockservice.urls");
    }

    @Test
    void onlyAnOptionalImportStartsWithoutTheCellAndCatchesUp(CapturedOutput output) {
        write("shop.yml", "a: 1");
        network.partition();
        assertThat(refusal(IMPATIENT)).contains("optional:lockservice:");
        assertNull(environment("lockservice.enabled=false").getProperty("a"));
        Environment environment = environment(IMPATIENT, "spring.config.import=optional:lockservice:" + directory);
        assertNull(environment.getProperty("a"));
        assertThat(output).contains("starts without its settings");
        network.heal();
        until("the change arrives", () -> "1".equals(environment.getProperty("a")));
    }

    @Test
    void watchingCanBeSwitchedOff() {
        write("shop.yml", "a: 1");
        ConfigurableApplicationContext context = start(Starter.class, "lockservice.config.watch=false");
        assertEquals("1", context.getEnvironment().getProperty("a"));
        assertThat(context.getBeanDefinitionNames()).doesNotContain("lockServiceSettingsWatcher");
    }

    @Test
    void theSettingsAndTheirChangesComeFromTheCellOfTheVariable() {
        write("shop.yml", "drink: tea");
        StandardEnvironment environment = ConnectionTest.withVariables(
                new StandardEnvironment(), Map.of("LOCKSERVICE_CELL", String.join(",", network.urls())));
        try (LockServiceCell other = LockServiceCell.builder().replicas(1).start();
                ConfigurableApplicationContext context = start(
                        builder -> builder.environment(environment)
                                .initializers((GenericApplicationContext beans) ->
                                        beans.registerBean(LockService.class, () -> LockService.connect(other.urls()))),
                        Starter.class,
                        "lockservice.urls=")) {
            assertEquals("tea", context.getEnvironment().getProperty("drink"));
            write("shop.yml", "drink: coffee");
            until(
                    "the change arrives",
                    () -> "coffee".equals(context.getEnvironment().getProperty("drink")));
        }
    }
}
