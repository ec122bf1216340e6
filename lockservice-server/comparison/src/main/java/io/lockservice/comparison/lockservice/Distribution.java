package io.lockservice.comparison.lockservice;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;

/** Puts the server where its package has it, so that the replicas run with the package's start script and AOT cache. */
public final class Distribution {
    private static final Map<String, String> FILES = Map.of(
            "lib/lockservice-server.jar", "lockservice-server/target/lockservice-server.jar",
            "lib/lockctl.jar", "lockservice-client/target/lockctl.jar",
            "bin/lockservice-server", "config/packages/bin/lockservice-server",
            "bin/faster-start", "config/packages/bin/faster-start");

    private Distribution() {}

    /** Copies what was built in {@code sources}, a directory with this repository, to {@code home}. */
    public static void copy(Path sources, Path home) throws IOException {
        for (Map.Entry<String, String> file : FILES.entrySet()) {
            Path source = sources.resolve(file.getValue());
            Path target = home.resolve(file.getKey());
            if (!Files.exists(source)) {
                throw new IOException(source + " does not exist. Name a checkout, and build it with mvn package");
            }
            if (!Files.exists(target) || Files.mismatch(source, target) >= 0) {
                Files.deleteIfExists(stamp(home));
                Files.createDirectories(target.resolveSibling(""));
                Files.copy(source, target, StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }

    /** Also creates the AOT cache. That takes a minute, unless {@code home} has it for this build and this Java. */
    public static void install(Path sources, Path home) throws IOException, InterruptedException {
        copy(sources, home);
        String java = Runtime.version().toString();
        if (Files.exists(stamp(home)) && Files.readString(stamp(home)).equals(java)) {
            return;
        }
        if (script(home, "faster-start").inheritIO().start().waitFor() != 0) {
            throw new IOException(
                    "the AOT cache of the server cannot be created: " + home + "/bin/faster-start failed");
        }
        Files.writeString(stamp(home), java);
    }

    /** A script of the package. It gets the Java of this program, as ZooKeeper does. */
    static ProcessBuilder script(Path home, String name, String... arguments) {
        ProcessBuilder script = new ProcessBuilder(home.resolve("bin/" + name).toString());
        script.command().addAll(List.of(arguments));
        script.environment().put("JAVA_HOME", System.getProperty("java.home"));
        return script;
    }

    private static Path stamp(Path home) {
        return home.resolve("java-of-aot-cache");
    }
}
