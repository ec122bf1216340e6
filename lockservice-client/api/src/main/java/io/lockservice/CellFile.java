package io.lockservice;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** One version of a file that is stored in the cell. Instances are immutable. */
public final class CellFile {
    private final byte[] content;
    private final String version;

    /** Creates a file version that contains a copy of {@code content}. */
    public CellFile(byte[] content, String version) {
        this.content = content.clone();
        this.version = version;
    }

    /** Returns a copy of the content. */
    public byte[] content() {
        return content.clone();
    }

    /** Returns the content as a string, decoded as UTF-8. */
    public String text() {
        return new String(content, UTF_8);
    }

    /**
     * Returns the file's version, an opaque string that you can pass to {@link WriteOption#ifVersion}. The version changes with each write,
     * and when the file is deleted and recreated.
     */
    public String version() {
        return version;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof CellFile file && version.equals(file.version) && Arrays.equals(content, file.content);
    }

    @Override
    public int hashCode() {
        return version.hashCode();
    }

    /** Returns the size and the version, but not the content, which may be secret. */
    @Override
    public String toString() {
        return content.length + " bytes in version " + version;
    }
}
