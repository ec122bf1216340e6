package io.lockservice.client.cli.cell;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.cli.shell.CellCommand;
import io.lockservice.client.cli.shell.CellStream;
import io.lockservice.client.cli.shell.CommandFailure;
import io.lockservice.client.cli.shell.ExitStatus;
import io.lockservice.client.cli.shell.Shell;
import io.lockservice.client.protocol.Paths;
import io.lockservice.text.FileFailure;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code lockctl backup}: downloads a backup of the cell. */
@Command(
        name = "backup",
        description =
                "Downloads a backup of the running cell. An existing FILE is replaced only after the new backup is complete."
                        + " lockservice-server.jar restores backups.")
public final class BackupCommand extends CellCommand {
    @Parameters(index = "0", paramLabel = "FILE", description = "the file to write")
    private Path file = Path.of("");

    @Option(names = "--stale", description = "backs up the state of one replica; works without a leader")
    private boolean stale;

    /** Creates the command. */
    public BackupCommand(Shell shell) {
        super(shell);
    }

    @Override
    protected int run(LockServiceClient client) throws InterruptedException {
        Path target = target();
        Path part = target.resolveSibling(target.getFileName() + ".part");
        CellStream cell = new CellStream(shell(), client.loop());
        String path = Paths.CELL_CHECKPOINT + (stale ? "?consistency=stale" : "");
        long bytes;
        try (InputStream backup = cell.open(path, Map.of("Accept", "application/octet-stream"))) {
            bytes = stored(backup, part);
            Files.move(part, target, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw notWritten(e);
        }
        shell().print(
                        JsonNodeFactory.instance
                                .objectNode()
                                .put("file", target.toString())
                                .put("bytes", bytes),
                        () -> console().line(file + "  " + bytes + " bytes"));
        return ExitStatus.DONE;
    }

    /** Returns the file to replace. If {@code file} is a symbolic link, that is its target. */
    private Path target() {
        if (!Files.exists(file)) {
            return file.toAbsolutePath();
        }
        if (!Files.isRegularFile(file)) {
            // If root replaced /dev/null, for example, that would damage the whole machine.
            throw CommandFailure.usage(file + " is a directory or a device; name a regular file");
        }
        try {
            return file.toRealPath();
        } catch (IOException e) {
            throw notWritten(e);
        }
    }

    private CommandFailure notWritten(IOException why) {
        return CommandFailure.refused(
                "not-written", "cannot write the backup to " + file + ": " + FileFailure.reason(why));
    }

    private static long stored(InputStream backup, Path part) throws IOException {
        try (FileChannel out = FileChannel.open(
                part, StandardOpenOption.WRITE, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING)) {
            long bytes = backup.transferTo(Channels.newOutputStream(out));
            out.force(true);
            return bytes;
        } catch (IOException e) {
            Files.deleteIfExists(part);
            throw e;
        }
    }
}
