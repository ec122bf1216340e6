package io.lockservice.server.backup;

import io.lockservice.server.storage.files.DurableFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** A private, temporary file for a backup that goes through a pipe. MapDB does not read or write a checkpoint in order. */
public final class PipedBackup implements AutoCloseable {
    private final Path directory;

    /** Makes a directory for the file in Java's temporary directory. */
    public PipedBackup() throws IOException {
        directory = Files.createTempDirectory("lockservice-");
        // For Ctrl-C and TERM.
        directory.toFile().deleteOnExit();
        file().toFile().deleteOnExit();
    }

    /** Whether an argument stands for standard input or output. */
    public static boolean isMeantBy(Path argument) {
        return argument.toString().equals("-");
    }

    /** The file, which does not exist at first. */
    public Path file() {
        return directory.resolve("piped");
    }

    /** Fills the file, and returns it. */
    public Path receive(InputStream in) throws IOException {
        Files.copy(in, file());
        return file();
    }

    /** Writes the file to {@code out}. */
    public void send(PrintStream out) throws IOException {
        Files.copy(file(), out);
        if (out.checkError()) {
            throw new BackupRefused("standard output has not taken all of the backup; discard what it got");
        }
    }

    @Override
    public void close() throws IOException {
        DurableFiles.deleteAll(directory);
    }
}
