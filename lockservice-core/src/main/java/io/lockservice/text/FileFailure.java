package io.lockservice.text;

import java.util.Map;

/**
 * Says why a file could not be used. For the most common failures the JDK's message is only the path, and the type of
 * the exception says what is wrong.
 */
public final class FileFailure {
    /** By the simple names of the types in {@code java.nio.file}, which this module does not use. */
    private static final Map<String, String> REASONS = Map.of(
            "AccessDeniedException", "permission denied for the user that runs this process",
            "NoSuchFileException", "there is no such file or directory",
            "FileAlreadyExistsException", "a file with that name already exists",
            "NotDirectoryException", "it is not a directory",
            "FileSystemLoopException", "its symbolic links form a loop");

    private FileFailure() {}

    /** The path and what is wrong with it; the message of any other failure as it is. */
    public static String reason(Throwable failure) {
        String message = failure.getMessage();
        if (message == null) {
            return failure.toString();
        }
        String reason = REASONS.get(failure.getClass().getSimpleName());
        return reason == null ? message : message + ": " + reason;
    }
}
