package io.lockservice.comparison.system;

import java.io.IOException;
import java.util.List;

/**
 * Makes each sync of a program take longer, as on a cloud disk. The real sync still runs. The kernel stops the program only at those calls,
 * so this works alike for Java and Go.
 *
 * @param delayMs what each sync takes in addition; 0 leaves programs as they are
 */
public record SlowSyncs(double delayMs) {
    /** The machine's own disk. */
    public static final SlowSyncs NONE = new SlowSyncs(0);

    /** Changes the command. The program keeps the process id that its caller sees. */
    public ProcessBuilder of(ProcessBuilder program) {
        if (delayMs > 0) {
            program.command()
                    .addAll(
                            0,
                            List.of(
                                    "strace",
                                    "--daemonize",
                                    "--follow-forks",
                                    "--seccomp-bpf",
                                    "--output=/dev/null",
                                    "--trace=fsync,fdatasync",
                                    "--inject=fsync,fdatasync:delay_exit=" + Math.round(delayMs * 1_000) + "us"));
        }
        return program;
    }

    /** Fails if this machine cannot slow syncs. */
    public void check() throws IOException, InterruptedException {
        String advice =
                "slow syncs need strace 5.6 or later, and the right to trace. Install it, or leave out that part";
        try {
            if (of(new ProcessBuilder("true")).inheritIO().start().waitFor() != 0) {
                throw new IOException(advice);
            }
        } catch (IOException missing) {
            throw new IOException(advice, missing);
        }
    }
}
