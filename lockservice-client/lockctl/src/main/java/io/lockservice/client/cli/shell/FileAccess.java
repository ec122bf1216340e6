package io.lockservice.client.cli.shell;

import io.lockservice.client.internal.FileReplacement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;

/** Stays because it was released. {@code lockctl} itself uses {@link FileReplacement}. */
public final class FileAccess {
    private FileAccess() {}

    /** See {@link FileReplacement#copyRights}. Does nothing if there is no old file. */
    public static void copy(Path old, Path part) throws IOException {
        if (Files.exists(old) && Files.getFileAttributeView(part, PosixFileAttributeView.class) != null) {
            FileReplacement.copyRights(old, part);
        }
    }
}
