package io.lockservice.server.security;

import io.lockservice.server.config.ConfigException;
import io.lockservice.text.FileFailure;
import io.lockservice.text.SavedText;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.function.Function;

/**
 * What a text file contains. If somebody changes the file, {@link #refresh} reads it again. If the new content is wrong, that is
 * logged, and the former one stays in use.
 *
 * <p>Threading: any thread.
 */
final class WatchedFile<T> {
    private static final Logger LOG = System.getLogger(WatchedFile.class.getName());

    private final Path file;
    private final String key;
    private final Function<String, T> parser;
    private String read;
    private volatile T value;

    /**
     * Reads the file. Blocks.
     *
     * @param key the key in the configuration that names the file
     * @param parser throws an {@link IllegalArgumentException} if the content is wrong. Its message must not quote the content
     * @throws ConfigException with the file and what is wrong
     */
    WatchedFile(Path file, String key, Function<String, T> parser) {
        this.file = file;
        this.key = key;
        this.parser = parser;
        this.read = stamp();
        this.value = parsed();
    }

    T value() {
        return value;
    }

    /** Reads the file again if it has changed. Blocks. */
    synchronized void refresh() {
        if (stamp().equals(read)) {
            return;
        }
        try {
            reload();
            LOG.log(Level.INFO, "{0} has changed, and its new content counts from now on", file);
        } catch (ConfigException wrong) {
            LOG.log(Level.WARNING, "the former content stays in use: {0}", wrong.getMessage());
        }
    }

    /**
     * Reads the file again even if it looks unchanged. Blocks.
     *
     * @throws ConfigException if it cannot be used. The former content then stays in use
     */
    synchronized void reload() {
        read = stamp();
        value = parsed();
    }

    /** Differs after each change. The key tells a file from another one that was moved to its place. */
    private String stamp() {
        try {
            BasicFileAttributes now = Files.readAttributes(file, BasicFileAttributes.class);
            return now.lastModifiedTime() + " " + now.size() + " " + now.fileKey() + " " + Files.isReadable(file);
        } catch (IOException missing) {
            return "";
        }
    }

    private T parsed() {
        try {
            return parser.apply(SavedText.decode(Files.readAllBytes(file)));
        } catch (IOException unreadable) {
            throw new ConfigException(file.toString(), key, "cannot be read: " + FileFailure.reason(unreadable));
        } catch (IllegalArgumentException wrong) {
            throw new ConfigException(file.toString(), key, String.valueOf(wrong.getMessage()));
        }
    }
}
