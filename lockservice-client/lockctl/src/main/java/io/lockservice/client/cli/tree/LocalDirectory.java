package io.lockservice.client.cli.tree;

import io.lockservice.api.ProblemCode;
import io.lockservice.client.cli.shell.CommandFailure;
import io.lockservice.client.cli.shell.Progress;
import io.lockservice.text.FileFailure;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads the local side of an export or import. */
final class LocalDirectory {
    private final String shown;
    private final Path top;

    /** The directory that the user has named, which may be a symbolic link and need not exist. Its parent must. */
    LocalDirectory(Path given) {
        shown = given.toString();
        try {
            Path absolute = given.toAbsolutePath();
            top = Files.exists(absolute, LinkOption.NOFOLLOW_LINKS)
                    ? absolute.toRealPath()
                    : Objects.requireNonNull(absolute.getParent()).toRealPath().resolve(absolute.getFileName());
        } catch (IOException e) {
            throw notRead(shown, e);
        }
        if (Files.exists(top) && !Files.isDirectory(top)) {
            throw CommandFailure.refused(
                    ProblemCode.NOT_A_DIRECTORY.label(),
                    shown + " is not a directory; `lockctl put` and `lockctl cat` copy one file");
        }
    }

    boolean exists() {
        return Files.exists(top);
    }

    /** The file with this path. Throws {@link java.nio.file.InvalidPathException} if there can be none. */
    Path file(String path) {
        return path.isEmpty() ? top : LocalNames.child(file(Tree.parent(path)), Tree.leaf(path));
    }

    /** The content of a file that had {@code length} bytes when it was listed. */
    byte[] read(String path, long length) {
        try (InputStream in = Files.newInputStream(file(path))) {
            byte[] content = in.readNBytes(Math.toIntExact(length));
            if (content.length != length || in.read() >= 0) {
                throw new IOException("it has changed concurrently; try again");
            }
            return content;
        } catch (IOException e) {
            throw notRead(shown + "/" + path, e);
        }
    }

    /** Lists everything in the directory. */
    Tree list(Exclusions exclusions, boolean followsLinks, Progress progress) {
        Tree tree = new Tree(shown);
        if (exists()) {
            try {
                Set<FileVisitOption> options = followsLinks ? Set.of(FileVisitOption.FOLLOW_LINKS) : Set.of();
                Files.walkFileTree(top, options, Integer.MAX_VALUE, new Lister(tree, exclusions, progress));
            } catch (IOException e) {
                throw notRead(shown, e);
            }
        }
        return tree;
    }

    private static CommandFailure notRead(String name, IOException failure) {
        return CommandFailure.refused("not-read", "cannot read " + name + ": " + FileFailure.reason(failure));
    }

    private final class Lister extends SimpleFileVisitor<Path> {
        private final Tree tree;
        private final Exclusions exclusions;
        private final Progress progress;
        private final Deque<String> above = new ArrayDeque<>();

        Lister(Tree tree, Exclusions exclusions, Progress progress) {
            this.tree = tree;
            this.exclusions = exclusions;
            this.progress = progress;
        }

        @Override
        public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
            String path = wanted(directory);
            if (path == null) {
                return FileVisitResult.SKIP_SUBTREE;
            }
            tree.entries().put(path, Tree.Entry.DIRECTORY);
            above.push(path);
            return FileVisitResult.CONTINUE;
        }

        @Override
        public FileVisitResult postVisitDirectory(Path directory, @Nullable IOException failure) throws IOException {
            above.pop();
            return super.postVisitDirectory(directory, failure);
        }

        @Override
        public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            String path = wanted(file);
            if (path == null) {
                return FileVisitResult.CONTINUE;
            }
            if (attributes.isSymbolicLink()) {
                tree.cannotCopy(
                        path,
                        Files.exists(file)
                                ? "is a symbolic link, which only `import --follow-links` follows"
                                : "is a symbolic link that leads nowhere");
            } else if (!attributes.isRegularFile()) {
                tree.cannotCopy(path, "is neither a file nor a directory");
            } else if (!Files.isReadable(file)) {
                tree.cannotCopy(path, "is not readable for you");
            } else {
                tree.entries().put(path, new Tree.Entry(false, attributes.size()));
            }
            progress.at("listing " + shown, tree.entries().size() + " found");
            return FileVisitResult.CONTINUE;
        }

        @Override
        public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
            if (above.isEmpty()) {
                throw failure;
            }
            String path = wanted(file);
            if (path != null) {
                tree.cannotCopy(path, "cannot be read (" + FileFailure.reason(failure) + ")");
            }
            return FileVisitResult.CONTINUE;
        }

        /** The path of a file; null if its name makes it special. */
        private @Nullable String wanted(Path file) {
            if (above.isEmpty()) {
                return Tree.TOP;
            }
            String leaf = LocalNames.leaf(file);
            String path = Tree.child(above.element(), leaf);
            String excluded = exclusions.why(path);
            if (excluded != null) {
                tree.leaveOut(path, excluded);
                return null;
            }
            if (!LocalNames.child(Objects.requireNonNull(file.getParent()), leaf)
                    .equals(file)) {
                tree.cannotCopy(path, "has a name that is not UTF-8");
                return null;
            }
            return path;
        }
    }
}
