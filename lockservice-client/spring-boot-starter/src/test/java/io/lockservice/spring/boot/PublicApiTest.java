package io.lockservice.spring.boot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.lockservice.client.testkit.LockServiceCell;
import io.lockservice.client.testkit.LockServiceTest;
import io.lockservice.process.FrozenTypes;
import io.lockservice.process.Release;
import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.config.Options;
import japicmp.model.AccessModifier;
import japicmp.model.JApiClass;
import japicmp.output.OutputFilter;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Code that was written against a released starter must still compile, link and run. */
@LockServiceTest(replicas = 1)
@Tag("long")
class PublicApiTest {
    private static final String PROGRAM = """
            import io.lockservice.client.*;
            import io.lockservice.client.lock.*;
            import io.lockservice.spring.boot.*;
            import java.util.function.Supplier;
            import org.springframework.context.annotation.Bean;

            public class Program {
                String seen = "not customized";

                @Bean
                ClientOptionsCustomizer customizer() {
                    return options -> seen = options.channel(false) == options ? "customized" : "copied";
                }

                @Bean
                Supplier<String> job(Session session) {
                    HeldLock lock = DistributedLock.of(session).acquire("/ls/local/job", LockOptions.exclusive()).await();
                    return () -> seen + ", locked: " + lock.check().await();
                }
            }
            """;

    static List<Integer> versions() {
        return Release.all().stream()
                .filter(each -> each.has(Release.Part.STARTER))
                .map(Release::version)
                .toList();
    }

    @ParameterizedTest
    @MethodSource("versions")
    void noReleasedClassOrMethodIsMissingOrChanged(int version, @TempDir Path directory) throws IOException {
        Path released = Release.of(version).jar(Release.Part.STARTER);
        File current = directory.resolve("starter.jar").toFile();
        ToolProvider jar = ToolProvider.findFirst("jar").orElseThrow();
        assertEquals(0, jar.run(System.out, System.err, "-c0f", current.toString(), "-C", "target/classes", "io"));
        Options options = Options.newDefault();
        options.setAccessModifier(AccessModifier.PROTECTED);
        List<JApiClass> classes = new JarArchiveComparator(JarArchiveComparatorOptions.of(options))
                .compare(new JApiCmpArchive(released.toFile(), ""), new JApiCmpArchive(current, ""));
        Set<String> frozen = FrozenTypes.of(Release.of(version), List.of(released));
        classes.removeIf(each -> !frozen.contains(each.getFullyQualifiedName()));
        new OutputFilter(options).filter(classes);
        assertFalse(classes.isEmpty(), "nothing was compared");
        assertEquals(
                List.of(),
                classes.stream()
                        .filter(each -> !each.isBinaryCompatible() || !each.isSourceCompatible())
                        .map(JApiClass::getFullyQualifiedName)
                        .toList());
    }

    @ParameterizedTest
    @MethodSource("versions")
    void aProgramCompiledAgainstAReleaseRuns(int version, LockServiceCell cell, @TempDir Path directory)
            throws Exception {
        Path source = Files.writeString(directory.resolve("Program.java"), PROGRAM);
        ToolProvider javac = ToolProvider.findFirst("javac").orElseThrow();
        List<String> arguments = new ArrayList<>(Release.of(version).compilerOptions());
        arguments.add(source.toString());
        assertEquals(0, javac.run(System.out, System.err, arguments.toArray(String[]::new)));
        try (URLClassLoader classes = new URLClassLoader(
                new URL[] {directory.toUri().toURL()}, getClass().getClassLoader())) {
            new ApplicationContextRunner()
                    .withClassLoader(classes)
                    .withConfiguration(AutoConfigurations.of(LockServiceAutoConfiguration.class))
                    .withUserConfiguration(classes.loadClass("Program"))
                    .withPropertyValues("spring.application.name=orders", "lockservice.urls=" + cell.urls()[0])
                    .run(context -> assertEquals(
                            "customized, locked: true",
                            context.getBean("job", Supplier.class).get()));
        }
    }
}
