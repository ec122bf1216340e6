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
import java.nio.file.Path;
import java.util.List;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Code that was written against the starter of commit 7e7734ab must still compile and link. */
class PublicApiTest {
    @Test
    void noReleasedClassOrMethodIsMissingOrChanged(@TempDir Path directory) {
        File current = directory.resolve("starter.jar").toFile();
        ToolProvider jar = ToolProvider.findFirst("jar").orElseThrow();
        assertEquals(0, jar.run(System.out, System.err, "-c0f", current.toString(), "-C", "target/classes", "io"));
        Options options = Options.newDefault();
        options.setAccessModifier(AccessModifier.PROTECTED);
        List<JApiClass> classes = new JarArchiveComparator(JarArchiveComparatorOptions.of(options))
                .compare(
                        new JApiCmpArchive(new File("src/test/resources/starter-version-6.jar"), ""),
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
