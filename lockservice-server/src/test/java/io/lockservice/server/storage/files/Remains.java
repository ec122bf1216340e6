package io.lockservice.server.storage.files;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Keeps a copy of a directory after each step: what a process would leave that is killed there. */
public final class Remains implements SteppedFiles.Observer {
    private final Path directory;
    private final List<Copy> copies = new ArrayList<>();
    private boolean isOver;

    /** The directory as it was after {@code step}. */
    public record Copy(String step, Path directory) {}

    /** The copies are put beside {@code directory}. */
    public Remains(Path directory) {
        this.directory = directory;
    }

    /** The path that the process must use. */
    public Path observed() {
        return SteppedFiles.of(directory, this);
    }

    @Override
    public synchronized void stepped(String call, Path file) throws IOException {
        if (!isOver && !isReserve(file)) {
            Path copy = directory.resolveSibling(directory.getFileName() + "-" + copies.size());
            copy(directory, copy);
            copies.add(new Copy("step " + copies.size() + ", " + call + " " + directory.relativize(file), copy));
        }
    }

    /** The copies so far. There will be no more. */
    public synchronized List<Copy> end() {
        isOver = true;
        return List.copyOf(copies);
    }

    /** A replica writes 16 MiB of zeroes in the background. That is no part of its start. */
    private static boolean isReserve(Path file) {
        return String.valueOf(file.getFileName()).startsWith("reserve");
    }

    /** Copies a directory if it exists. Most of a journal is zeroes, which become a hole in the copy. */
    public static void copy(Path from, Path to) throws IOException {
        if (Files.isDirectory(from)) {
            Files.createDirectory(to);
            for (String name : new DirectoryFiles(from).names()) {
                copy(from.resolve(name), to.resolve(name));
            }
        } else if (Files.exists(from) && !isReserve(from)) {
            byte[] bytes = Files.readAllBytes(from);
            int end = bytes.length;
            while (end > 0 && bytes[end - 1] == 0) {
                end--;
            }
            try (RandomAccessFile file = new RandomAccessFile(to.toFile(), "rw")) {
                file.write(bytes, 0, end);
                file.setLength(bytes.length);
            }
        }
    }
}
