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
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code lockctl backup}: downloads a backup of the cell. */
@Command(
        name = "backup",
        description = {
            "Downloads a backup of the running cell.",
            "  lockctl backup cell.backup",
            "An existing FILE is replaced only after the new backup is complete. During a long download, progress"
                    + " is printed to standard error. To restore a backup, use `lockservice-server.jar`.",
            "The download is written to lockctl-NUMBER.part, which only you can read. --timeout limits only the"
                    + " search for a replica. If that replica fails or sends nothing for 40 s, lockctl tries the next"
                    + " replica. lockctl makes three attempts, or one for each address if that is more. If FILE is - and"
                    + " lockctl has already written data, it fails instead of retrying."
        })
public final class BackupCommand extends CellCommand {
    @Parameters(index = "0", paramLabel = "FILE", description = "the file to write, or - for standard output")
    private Path file = Path.of("");

    @Option(names = "--quiet", description = "does not show the progress")
    private boolean quiet;

    public BackupCommand(Shell shell) {
        super(shell);
    }

    @Override
    protected int run(LockServiceClient client) throws InterruptedException {
        if (file.toString().equals("-")) {
            return toStandardOutput(client);
        }
        Path target = target();
        long bytes;
        // With --json, a program may read standard error as one problem.
        try (UnfinishedFile part = new UnfinishedFile(target);
                Progress progress = Progress.start(console(), client.loop(), quiet || shell().json())) {
            bytes = new BackupDownload(shell(), client, progress)
                    .into(
                            Channels.newOutputStream(part.channel()),
                            _ -> part.channel().truncate(0));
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

    private int toStandardOutput(LockServiceClient client) throws InterruptedException {
        if (console().showsOutput()) {
            throw CommandFailure.usage("a backup is not for a terminal; add a pipe, or name a file");
        }
        Pipe pipe = new Pipe(console().out());
        try (Progress progress = Progress.start(console(), client.loop(), quiet || shell().json())) {
            new BackupDownload(shell(), client, progress).into(pipe, pipe::refuseIfUsed);
            return ExitStatus.DONE;
        } catch (IOException e) {
            throw notWritten(e);
        }
    }

    /** Standard output, which cannot take bytes back. */
    private static final class Pipe extends OutputStream {
        private final PrintStream out;
        private boolean isUsed;

        Pipe(PrintStream out) {
            this.out = out;
        }

        @Override
        public void write(int one) throws IOException {
            write(new byte[] {(byte) one}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int from, int count) throws IOException {
            isUsed = true;
            out.write(bytes, from, count);
            if (out.checkError()) {
                throw new IOException("standard output is closed or full");
            }
        }

        void refuseIfUsed(String failure) {
            if (isUsed) {
                throw CommandFailure.unreachable(
                        "the backup is incomplete (" + failure + "); discard the output, and try again");
            }
        }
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
