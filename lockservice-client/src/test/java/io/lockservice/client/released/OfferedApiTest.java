package io.lockservice.client.released;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A release freezes every type that its Javadoc offers, so none may get there by accident. */
final class OfferedApiTest {
    private static final Path LIST = Path.of("src", "test", "resources", "offered-types.txt");
    private static final List<Path> SOURCES = Stream.of(".", "api", "spring-boot-starter", "testkit")
            .map(module -> Path.of(module, "src", "main", "java"))
            .toList();
    private static final Pattern TYPE = Pattern.compile(
            "(?m)^ *(public )?(?:(?:static|final|abstract|sealed) )*(class|record|enum|@?interface) (\\w+)");

    @Test
    void theOfferedTypesAreThoseOfTheList() throws IOException {
        Set<String> offered = offered();
        Set<String> listed = new TreeSet<>(Files.readAllLines(LIST));
        assertEquals(
                Set.of(),
                without(offered, listed),
                "Make these package-private, or move them to client.internal. If programs need them, add them to "
                        + LIST);
        assertEquals(Set.of(), without(listed, offered), "These are in " + LIST + ", but not in the Javadoc");
    }

    private static Set<String> without(Set<String> all, Set<String> some) {
        Set<String> rest = new TreeSet<>(all);
        rest.removeAll(some);
        return rest;
    }

    private static Set<String> offered() throws IOException {
        Pattern hiddenPackages = hiddenPackages();
        Set<String> offered = new TreeSet<>();
        for (Path root : SOURCES) {
            try (Stream<Path> files = Files.walk(root)) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    String inPackage =
                            root.relativize(file.getParent()).toString().replaceAll("[/\\\\]", ".");
                    if (!hiddenPackages.matcher(inPackage).matches()) {
                        addTypes(Files.readString(file), inPackage, offered);
                    }
                }
            }
        }
        return offered;
    }

    private static void addTypes(String source, String inPackage, Set<String> offered) {
        Matcher type = TYPE.matcher(source);
        if (!type.find()
                || type.group(1) == null
                || source.substring(0, type.start()).contains("@hidden")) {
            return;
        }
        String outer = inPackage + "." + type.group(3);
        boolean allArePublic = type.group(2).endsWith("interface");
        offered.add(outer);
        while (type.find()) {
            if (allArePublic || type.group(1) != null) {
                offered.add(outer + "." + type.group(3));
            }
        }
    }

    private static Pattern hiddenPackages() throws IOException {
        Matcher names =
                Pattern.compile("<excludePackageNames>(.*)<").matcher(Files.readString(Path.of("..", "pom.xml")));
        assertTrue(names.find());
        return Pattern.compile(
                names.group(1).replace(".", "\\.").replace("*", ".*").replace(':', '|'));
    }
}
