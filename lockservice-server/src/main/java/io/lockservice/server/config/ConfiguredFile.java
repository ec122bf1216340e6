package io.lockservice.server.config;

import io.lockservice.credentials.Watched;
import io.lockservice.text.FileFailure;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A file that the configuration names. Each problem with it is a {@link ConfigException} with its path and its key.
 *
 * @param key the key in the configuration, such as {@code security.tokens}
 * @param isOptional whether the file need not exist until somebody creates it
 */
public record ConfiguredFile(Path path, String key, boolean isOptional) {
    private static final Logger LOG = System.getLogger(ConfiguredFile.class.getName());

    /** Stands for the content of an optional file that was never there. */
    private static final String NOTHING = "# nothing\n";

    /** A file that must exist. */
    public ConfiguredFile(Path path, String key) {
        this(path, key, false);
    }

    /** The content. Blocks. */
    public byte[] read() {
        try {
            return Files.readAllBytes(path);
        } catch (IOException unreadable) {
            throw error("cannot be read: " + FileFailure.reason(unreadable));
        }
    }

    /** Runs {@code parser}, whose {@link IllegalArgumentException} says what is wrong with this file. */
    public <T> T parse(Supplier<T> parser) {
        try {
            return parser.get();
        } catch (IllegalArgumentException wrong) {
            throw error(String.valueOf(wrong.getMessage()));
        }
    }

    /** Reads the file, and logs its later changes and failures. Blocks. {@code onChange} gets each later value. */
    public <T> Watched<T> watch(Function<byte[], T> parser, Consumer<T> onChange) {
        AtomicBoolean mustExist = new AtomicBoolean(!isOptional);
        return new Watched<>(
                () -> {
                    if (!mustExist.get() && Files.notExists(path, LinkOption.NOFOLLOW_LINKS)) {
                        return List.of(NOTHING.getBytes(StandardCharsets.US_ASCII));
                    }
                    mustExist.set(true);
                    return List.of(read());
                },
                contents -> parse(() -> parser.apply(contents.getFirst())),
                value -> {
                    LOG.log(Level.INFO, "{0} has changed, and its new content counts from now on", path);
                    onChange.accept(value);
                },
                problem -> LOG.log(Level.WARNING, "reload failed, the previous content is still used: {0}", problem));
    }

    public ConfigException error(String problem) {
        return new ConfigException(path.toString(), key, problem);
    }
}
