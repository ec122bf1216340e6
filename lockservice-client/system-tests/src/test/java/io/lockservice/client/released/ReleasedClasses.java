package io.lockservice.client.released;

import io.lockservice.process.Release;
import java.io.IOException;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.spi.ToolProvider;

/** Loads the client of the previous release and this package's programs. The libraries are the current ones. */
final class ReleasedClasses extends URLClassLoader {
    /** Compiles a program against the previous release and nothing newer. The class that this returns links to the current client. */
    static Class<?> compiledAgainstRelease(Class<?> program, Path directory)
            throws IOException, ClassNotFoundException {
        String path = Release.PREVIOUS.clientClassPath();
        String source = "src/test/java/" + program.getName().replace('.', '/') + ".java";
        ToolProvider javac = ToolProvider.findFirst("javac").orElseThrow();
        if (javac.run(System.out, System.err, "-proc:none", "-cp", path, "-d", directory.toString(), source) != 0) {
            throw new AssertionError(source + " may use only what the previous release has");
        }
        return new URLClassLoader(new URL[] {directory.toUri().toURL()}, program.getClassLoader()) {
            @Override
            protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
                return name.startsWith(program.getName()) && findLoadedClass(name) == null
                        ? findClass(name)
                        : super.loadClass(name, resolve);
            }
        }.loadClass(program.getName());
    }

    ReleasedClasses() throws MalformedURLException {
        super(new URL[0], ReleasedClasses.class.getClassLoader());
        for (Path jar : Release.PREVIOUS.clientJars()) {
            addURL(jar.toUri().toURL());
        }
        addURL(ReleasedClasses.class.getProtectionDomain().getCodeSource().getLocation());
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
