package io.lockservice.client.released;

import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;

/** Loads the client of commit 102d4c8 and this package's programs. The libraries are the current ones. */
final class ReleasedClasses extends URLClassLoader {
    /** The packages {@code client}, {@code api} and {@code wire} of that commit. */
    static final Path JAR = Path.of("src", "test", "resources", "released-client.jar");

    ReleasedClasses() throws MalformedURLException {
        super(
                new URL[] {
                    JAR.toUri().toURL(),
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
