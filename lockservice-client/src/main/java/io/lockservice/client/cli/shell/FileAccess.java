package io.lockservice.client.cli.shell;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;

/** Preserves the permissions of a local file when it is replaced. */
public final class FileAccess {
    private FileAccess() {}

    /** Gives {@code part} the mode of {@code old}, and its owner and group if that is allowed. Does nothing if there is no old file. */
    public static void copy(Path old, Path part) throws IOException {
        PosixFileAttributeView view = Files.getFileAttributeView(part, PosixFileAttributeView.class);
        if (view == null || !Files.exists(old)) {
            return;
        }
        PosixFileAttributes before = Files.readAttributes(old, PosixFileAttributes.class);
        try {
            view.setGroup(before.group());
            view.setOwner(before.owner());
        } catch (FileSystemException notPermitted) {
            // Only root may give a file away.
        }
        view.setPermissions(before.permissions());
    }
}
