package io.lockservice.server.storage;

import io.lockservice.text.FileFailure;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The data directory cannot be used. The message tells an operator why and what to do. */
public class DataDirectoryException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** A failure that {@code message} describes. */
    public DataDirectoryException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    /** A failure without a cause. */
    public DataDirectoryException(String message) {
        this(message, null);
    }

    /** The file system has refused an operation in {@code directory}. */
    public static DataDirectoryException unusable(Path directory, IOException cause) {
        return new DataDirectoryException(
                "The data directory " + directory + " cannot be used: " + FileFailure.reason(cause)
                        + ". Check that it exists, that this user may write to it and that the disk has free space."
                        + (cause instanceof AccessDeniedException
                                ? " If root has restored or copied the data, give it to the replica's user with `chown -R`."
                                : ""),
                cause);
    }

    /** An offline command was given a directory that no replica has made. */
    static DataDirectoryException withoutIdentity(Path directory) {
        return new DataDirectoryException("The directory " + directory
                + " is not a data directory of lockservice: it has no file 'identity'. Name the directory that"
                + " was given to --data.");
    }
}
