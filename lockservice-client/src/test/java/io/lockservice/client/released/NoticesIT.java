package io.lockservice.client.released;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The licences of the libraries demand that whoever hands them on also hands on their licences and notices. */
class NoticesIT {
    private static final Pattern LEGAL =
            Pattern.compile("(?i)(?!.*\\.class$).*(licen[cs]e|notice|copying|about\\.html)[^/]*");

    @ParameterizedTest
    @ValueSource(strings = {"target/lockctl.jar", "../lockservice-server/target/lockservice-server.jar"})
    void aRunnableJarKeepsThoseOfItsLibraries(String path) throws IOException {
        int checked = 0;
        try (ZipFile runnable = new ZipFile(path)) {
            for (String each : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
                if (each.endsWith(".jar") && !new File(each).getName().startsWith("lock")) {
                    checked += check(each, runnable);
                }
            }
        }
        assertNotEquals(0, checked);
    }

    /** Returns how many texts of the library at {@code path} belong into {@code runnable}. */
    private static int check(String path, ZipFile runnable) throws IOException {
        try (ZipFile library = new ZipFile(path)) {
            List<String> names = library.stream().map(ZipEntry::getName).toList();
            boolean isContained = names.stream()
                    .filter(name -> name.endsWith(".class") || name.endsWith(".js"))
                    .anyMatch(name -> runnable.getEntry(name) != null);
            List<String> legal = names.stream()
                    .filter(name -> isContained && LEGAL.matcher(name).matches())
                    .toList();
            for (String name : legal) {
                assertTrue(
                        text(runnable, name).contains(text(library, name)),
                        () -> name + " of " + path + " is missing: add a transformer for it in pom.xml");
            }
            return legal.size();
        }
    }

    private static String text(ZipFile jar, String name) throws IOException {
        ZipEntry entry = jar.getEntry(name);
        return entry == null ? "" : new String(jar.getInputStream(entry).readAllBytes(), UTF_8);
    }
}
