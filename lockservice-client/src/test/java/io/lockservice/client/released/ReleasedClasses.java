package io.lockservice.client.released;

import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;

/** Loads the client of a release and this package's programs. The libraries are the current ones. */
final class ReleasedClasses extends URLClassLoader {
    /** The client of commit 102d4c8 (version 1) or 7e7734ab (version 6), with the packages of the core that it uses. */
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
