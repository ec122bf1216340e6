package io.lockservice.client.cli.cell;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.cli.shell.CellCommand;
import io.lockservice.client.cli.shell.CommandFailure;
import io.lockservice.client.cli.shell.ExitStatus;
import io.lockservice.client.cli.shell.Progress;
import io.lockservice.client.cli.shell.Shell;
import io.lockservice.text.FileFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code lockctl backup}: downloads a backup of the cell. */
@Command(
        name = "backup",
        description = {
            "Downloads a backup of the running cell. An existing FILE is replaced only after the new backup is complete."
                    + " If it takes long, standard error shows the progress. lockservice-server.jar restores backups.",
            "The download goes to lockctl-NUMBER.part. Only you can read the file. --timeout limits"
                    + " only the search for a replica. If that replica fails or is silent for 40 s, lockctl asks the"
                    + " next one. It tries three times, or once for each address if that is more."
        })
public final class BackupCommand extends CellCommand {
    @Parameters(index = "0", paramLabel = "FILE", description = "the file to write")
    private Path file = Path.of("");

    @Option(names = "--quiet", description = "does not show the progress")
    private boolean quiet;

    public BackupCommand(Shell shell) {
        super(shell);
    }

    @Override
    protected int run(LockServiceClient client) throws InterruptedException {
        Path target = target();
        long bytes;
        // With --json, a program may read standard error as one problem.
        try (UnfinishedFile part = new UnfinishedFile(target);
                Progress progress = Progress.start(console(), client.loop(), quiet || shell().json())) {
            bytes = new BackupDownload(shell(), client, progress).into(part.channel());
            part.finish();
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
}
