package io.lockservice.server;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A line of {@code config/releases.txt}. */
public record Release(int version, String commit) {
    /** Releases up to this version run only with the Vert.x that they were built for. */
    private static final int LAST_WITH_OLD_LIBRARIES = 6;

    /** All releases, the oldest first. */
    public static List<Release> all() {
        try {
            return Files.readAllLines(Path.of("..", "config", "releases.txt")).stream()
                    .filter(line -> !line.startsWith("#"))
                    .map(line -> line.split(" ", 2))
                    .map(words -> new Release(Integer.parseInt(words[0]), words[1]))
                    .toList();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** The release with this protocol version. */
    public static Release of(int version) {
        return all().stream()
                .filter(each -> each.version == version)
                .findFirst()
                .orElseThrow();
    }

    /** The last release. */
    public static Release newest() {
        List<Release> all = all();
        return all.get(all.size() - 1);
    }

    /** Its core and server, without libraries. */
    public Path jar() {
        return Path.of("src", "test", "resources", "version-" + version + ".jar");
    }

    /** What must come first on the class path of its server. {@code -Dupgrade.from=FILE} replaces the jar of the newest release. */
    public String classPath() {
        String jar = equals(newest()) ? System.getProperty("upgrade.from", jar().toString()) : jar().toString();
        return version > LAST_WITH_OLD_LIBRARIES
                ? jar
                : jar + File.pathSeparator + Path.of("target", "released-libraries") + File.separator + "*";
    }
}
