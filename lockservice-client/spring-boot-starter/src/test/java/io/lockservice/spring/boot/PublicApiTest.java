package io.lockservice.spring.boot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.config.Options;
import japicmp.model.AccessModifier;
import japicmp.model.JApiClass;
import japicmp.output.OutputFilter;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Code that was written against a released starter must still compile and link. */
class PublicApiTest {
    /** The first release had no starter. */
    static List<String> versions() throws IOException {
        return Files.readAllLines(Path.of("..", "..", "config", "releases.txt")).stream()
                .filter(line -> !line.startsWith("#"))
                .skip(1)
                .map(line -> line.split(" ", 2)[0])
                .toList();
    }

    @ParameterizedTest
    @MethodSource("versions")
    void noReleasedClassOrMethodIsMissingOrChanged(String version, @TempDir Path directory) {
        File current = directory.resolve("starter.jar").toFile();
        ToolProvider jar = ToolProvider.findFirst("jar").orElseThrow();
        assertEquals(0, jar.run(System.out, System.err, "-c0f", current.toString(), "-C", "target/classes", "io"));
        Options options = Options.newDefault();
        options.setAccessModifier(AccessModifier.PROTECTED);
        List<JApiClass> classes = new JarArchiveComparator(JarArchiveComparatorOptions.of(options))
                .compare(
                        new JApiCmpArchive(new File("src/test/resources/starter-version-" + version + ".jar"), ""),
                        new JApiCmpArchive(current, ""));
        new OutputFilter(options).filter(classes);
        assertFalse(classes.isEmpty(), "nothing was compared");
        assertEquals(
                List.of(),
                classes.stream()
                        .filter(each -> !each.isBinaryCompatible() || !each.isSourceCompatible())
                        .map(JApiClass::getFullyQualifiedName)
                        .toList());
    }
}
