package io.lockservice.client.released;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.Name;
import io.lockservice.client.LockServiceClient;
import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.config.Options;
import japicmp.model.AccessModifier;
import japicmp.model.JApiChangeStatus;
import japicmp.model.JApiClass;
import japicmp.output.OutputFilter;
import japicmp.output.stdout.StdoutOutputGenerator;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Code that was written against a release must still compile and link. */
class PublicApiTest {
    @ParameterizedTest
    @MethodSource("io.lockservice.client.released.ReleasedClasses#versions")
    void noReleasedClassOrMethodIsMissingOrChanged(int version, @TempDir Path directory) throws Exception {
        Options options = Options.newDefault();
        options.setAccessModifier(AccessModifier.PROTECTED);
        options.addIncludeFromArgument(Optional.of("io.lockservice.client;io.lockservice.api"), false);
        // japicmp does not see that this element of an annotation has a default.
        options.addExcludeFromArgument(Optional.of("io.lockservice.client.testkit.LockServiceTest#secured()"), false);
        // Vert.x has annotations whose classes only its own build needs.
        options.addIgnoreMissingClassRegularExpression("io\\.vertx\\.codegen\\..*");
        List<JApiClass> classes = new JarArchiveComparator(JarArchiveComparatorOptions.of(options))
                .compare(
                        List.of(archive(ReleasedClasses.jar(version))),
                        List.of(jarOf(LockServiceClient.class, directory), jarOf(Name.class, directory)));
        // Drops the members that programs cannot use.
        new OutputFilter(options).filter(classes);
        assertTrue(
                classes.stream().anyMatch(each -> each.getChangeStatus() == JApiChangeStatus.UNCHANGED),
                "nothing was compared");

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

    /** The classes of a module. They are not in a jar yet if Maven has not packaged the module. */
    private static JApiCmpArchive jarOf(Class<?> member, Path directory) throws URISyntaxException {
        Path classes = Path.of(
                member.getProtectionDomain().getCodeSource().getLocation().toURI());
        if (!Files.isDirectory(classes)) {
            return archive(classes);
        }
        Path jar = directory.resolve(member.getSimpleName() + ".jar");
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
