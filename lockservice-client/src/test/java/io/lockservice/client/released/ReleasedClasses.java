package io.lockservice.client.released;

import java.io.IOException;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Loads the client of a release and this package's programs. The libraries are the current ones. */
final class ReleasedClasses extends URLClassLoader {
    /** The protocol versions of all releases. */
    static List<Integer> versions() throws IOException {
        return Files.readAllLines(Path.of("..", "config", "releases.txt")).stream()
                .filter(line -> !line.startsWith("#"))
                .map(line -> Integer.valueOf(line.split(" ", 2)[0]))
                .toList();
    }

    /** The client of a release, with the packages of the core that it uses. */
    static Path jar(int version) {
        return Path.of("src", "test", "resources", "client-version-" + version + ".jar");
    }

    ReleasedClasses(int version) throws MalformedURLException {
        super(
                new URL[] {
                    jar(version).toUri().toURL(),
                    ReleasedClasses.class.getProtectionDomain().getCodeSource().getLocation()
                },
                ReleasedClasses.class.getClassLoader());
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.startsWith("io.lockservice.")) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            return loaded == null ? findClass(name) : loaded;
        }
    }
}
