package io.lockservice.client.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.tools.ToolProvider;

/** Loads the client and its tests again, with one text in one production class replaced. */
final class MutantLoader extends ClassLoader {
    private static final String CLIENT = "io.lockservice.client.";
    private static final String SERVER = "io.lockservice.server.";

    private final Path planted;
    private final boolean isInServer;

    /**
     * {@code type} is the path of a class below the client's package, or begins with {@code server/} for a class of the server. The changed
     * class is compiled into {@code directory}.
     */
    MutantLoader(Path directory, String type, String from, String to) throws IOException {
        super(MutantLoader.class.getClassLoader());
        planted = directory;
        isInServer = type.startsWith("server/");
        String sources = isInServer
                ? "../lockservice-server/src/main/java/io/lockservice"
                : "src/main/java/io/lockservice/client";
        Path original = Path.of(sources, type + ".java");
        String source = Files.readString(original);
        assertThat(source)
                .as("the source of a mutant, which may have to follow a change")
                .containsOnlyOnce(from);
        Path changed = Files.writeString(directory.resolve(original.getFileName()), source.replace(from, to));
        ByteArrayOutputStream complaints = new ByteArrayOutputStream();
        int status = ToolProvider.getSystemJavaCompiler()
                .run(null, complaints, complaints, "-proc:none", "-d", directory.toString(), changed.toString());
        assertThat(status).as(complaints.toString(StandardCharsets.UTF_8)).isZero();
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.startsWith(CLIENT) && !(isInServer && name.startsWith(SERVER))) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            return loaded != null ? loaded : define(name);
        }
    }

    private Class<?> define(String name) throws ClassNotFoundException {
        String file = name.replace('.', '/') + ".class";
        Path changed = planted.resolve(file);
        try (InputStream in = Files.exists(changed)
                ? Files.newInputStream(changed)
                : getParent().getResourceAsStream(file)) {
            if (in == null) {
                throw new ClassNotFoundException(name);
            }
            byte[] bytes = in.readAllBytes();
            return defineClass(name, bytes, 0, bytes.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }
}
