package io.lockservice.client.released;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.LockService;
import io.lockservice.api.Name;
import io.lockservice.client.LockServiceClient;
import io.lockservice.process.FrozenTypes;
import io.lockservice.process.Release;
import io.lockservice.testkit.TestCell;
import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.config.Options;
import japicmp.model.AccessModifier;
import japicmp.model.JApiClass;
import japicmp.output.OutputFilter;
import japicmp.output.stdout.StdoutOutputGenerator;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Code that was written against a release must still compile and link. */
@Tag("long")
class PublicApiTest {
    private static List<JApiCmpArchive> current = List.of();

    @BeforeAll
    static void packTheCurrentClasses(@TempDir Path directory) throws Exception {
        current = List.of(
                jarOf(LockServiceClient.class, directory),
                jarOf(Name.class, directory),
                jarOf(LockService.class, directory),
                jarOf(TestCell.class, directory));
    }

    @ParameterizedTest
    @MethodSource("io.lockservice.client.released.ReleasedClasses#versions")
    void noReleasedClassOrMethodIsMissingOrChanged(int version) throws IOException {
        Options options = Options.newDefault();
        options.setAccessModifier(AccessModifier.PROTECTED);
        // japicmp does not see that these elements of annotations have defaults.
        options.addExcludeFromArgument(Optional.of("io.lockservice.client.testkit.LockServiceTest#secured()"), false);
        options.addExcludeFromArgument(Optional.of("io.lockservice.Leads#stopTimeout()"), false);
        // Vert.x has annotations whose classes only its own build needs.
        options.addIgnoreMissingClassRegularExpression("io\\.vertx\\.codegen\\..*");
        List<JApiClass> classes = new JarArchiveComparator(JarArchiveComparatorOptions.of(options))
                .compare(
                        Release.of(version).clientJars().stream()
                                .map(PublicApiTest::archive)
                                .toList(),
                        current);
        Set<String> frozen = frozen(version);
        classes.removeIf(each -> !frozen.contains(each.getFullyQualifiedName()));
        // Drops the members that programs cannot use.
        new OutputFilter(options).filter(classes);
        assertEquals(frozen.size(), classes.size(), "each frozen type is compared");

        List<JApiClass> broken = classes.stream()
                .filter(each -> !each.isBinaryCompatible() || !each.isSourceCompatible())
                .toList();
        options.setOutputOnlyModifications(true);
        assertEquals(
                List.of(),
                broken.stream().map(JApiClass::getFullyQualifiedName).toList(),
                () -> "Keep the released form beside the new one. What breaks programs is marked with ! or *:\n"
                        + new StdoutOutputGenerator(options, new ArrayList<>(broken)).generate());
    }

    @ParameterizedTest
    @CsvSource({
        "8, client.cli.cell.BackupCommand, false",
        "8, client.Session$State, true",
        "8, api.Request$Acquire, true",
        "8, client.transport.channel.Incoming$Reply, false",
        "8, wire.WireReader, false",
        "10, LockService$Builder, true",
        "10, testkit.TestCell, true",
        "10, api.Stat, true",
        "10, client.cli.cell.BackupCommand, false",
        "10, spi.Provider, false"
    })
    void aReleaseFreezesOnlyWhatProgramsMayUse(int version, String type, boolean isFrozen) throws Exception {
        try (ReleasedClasses released = new ReleasedClasses(version)) {
            String name = released.loadClass("io.lockservice." + type).getName();
            assertEquals(isFrozen, frozen(version).contains(name));
        }
    }

    private static Set<String> frozen(int version) throws IOException {
        Release release = Release.of(version);
        return FrozenTypes.of(release, release.clientJars());
    }

    /** The classes of a module. They are not in a jar yet if Maven has not packaged the module. */
    private static JApiCmpArchive jarOf(Class<?> member, Path directory) throws URISyntaxException {
        Path classes = Path.of(
                member.getProtectionDomain().getCodeSource().getLocation().toURI());
        if (!Files.isDirectory(classes)) {
            return archive(classes);
        }
        return pack(classes, directory.resolve(member.getSimpleName() + ".jar"));
    }

    private static JApiCmpArchive pack(Path classes, Path jar) {
        int status = ToolProvider.findFirst("jar")
                .orElseThrow()
                .run(System.out, System.err, "-c0f", jar.toString(), "-C", classes.toString(), "io");
        assertEquals(0, status);
        return archive(jar);
    }

    private static JApiCmpArchive archive(Path jar) {
        return new JApiCmpArchive(jar.toFile(), "");
    }
}
