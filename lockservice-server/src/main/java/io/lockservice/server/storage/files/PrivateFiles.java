package io.lockservice.server.storage.files;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/**
 * Creates files and directories that only their owner can use, whatever the umask is. On a file system without POSIX
 * permissions, they get those of their parent.
 *
 * <p>Threading: any thread. All methods block.
 */
public final class PrivateFiles {
    private static final Logger LOG = System.getLogger(PrivateFiles.class.getName());

    private PrivateFiles() {}

    /** Same as {@link FileChannel#open(Path, OpenOption...)}, but a file that it creates is private. */
    public static FileChannel open(Path file, OpenOption... options) throws IOException {
        return FileChannel.open(file, Set.of(options), mode(file, "rw-------"));
    }

    /**
     * Creates a private directory. An existing one, or a link to one, stays as the operator has made it. Missing parents
     * get the usual permissions, because they may be on the way to the data of other users.
     */
    public static void makeDirectory(Path directory) throws IOException {
        if (Files.isDirectory(directory)) {
            return;
        }
        Path parent = directory.getParent();
        if (parent != null && !Files.isDirectory(parent)) {
            Files.createDirectories(parent);
        }
        Files.createDirectories(directory, mode(directory, "rwx------"));
    }

    /**
     * Takes away the access of other users to something that an earlier release has created. The group keeps its access:
     * an operator may have granted that, and Kubernetes does it for an {@code fsGroup}.
     */
    public static void excludeOthers(Path path) {
        if (!isPosix(path)) {
            return;
        }
        try {
            Set<PosixFilePermission> granted = Files.getPosixFilePermissions(path);
            if (granted.removeAll(PosixFilePermissions.fromString("------rwx"))) {
                Files.setPosixFilePermissions(path, granted);
            }
        } catch (IOException refused) {
            // Only the owner may change permissions, and some volumes have fixed ones. The replica can still use the
            // file.
            LOG.log(Level.DEBUG, "the permissions of " + path + " stay as they are", refused);
        }
    }

    private static FileAttribute<?>[] mode(Path path, String permissions) {
        return isPosix(path)
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
                }
                : new FileAttribute<?>[0];
    }

    private static boolean isPosix(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix");
    }
}
