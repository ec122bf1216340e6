package io.lockservice.client.cli.cell;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.SessionOptions;
import io.lockservice.client.calls.NodeApi;
import io.lockservice.client.cli.shell.CellCommand;
import io.lockservice.client.cli.shell.CommandFailure;
import io.lockservice.client.cli.shell.Durations;
import io.lockservice.client.cli.shell.ExitStatus;
import io.lockservice.client.cli.shell.Shell;
import io.lockservice.client.cli.shell.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code lockctl bench}: measures the throughput and latency of the cell. */
@Command(
        name = "bench",
        description = {
            "Measures the throughput and latency of the cell from this machine. Do not run it against a"
                    + " production cell.",
            "  lockctl bench --workload write --clients 64",
            "Each client sends one operation at a time. The benchmark uses its own directory, which it deletes at"
                    + " the end. A new JVM is much slower, so compare only runs with the same --warm, against a warmed-up"
                    + " cell."
        })
public final class BenchCommand extends CellCommand {
    private static final int MAX_CLIENTS = 256;
    private static final double MAX_SECONDS = 3_600;
    private static final long PROGRESS_MS = 200;
    private static final int BAR = 30;

    @Option(
            names = "--workload",
            split = ",",
            paramLabel = "NAME[,NAME...]",
            hideParamSyntax = true,
            description = "lock-cycle (acquire and release), write or read (256 bytes); default all")
    private List<Workload> workloads = List.of(Workload.values());

    @Option(names = "--clients", paramLabel = "NUMBER", description = "number of concurrent clients; default 16")
    private int clients = 16;

    @Option(names = "--seconds", paramLabel = "SECONDS", description = "how long to measure each workload; default 5")
    private double seconds = 5;

    @Option(
            names = "--warm",
            paramLabel = "SECONDS",
            description = "how long to run each workload before measuring it; default 5")
    private double warmSeconds = 5;

    public BenchCommand(Shell shell) {
        super(shell);
    }

    /** Hundreds of calls at a time need an event loop. */
    @Override
    protected LockServiceClient connect() {
        return shell().connectWithVertx(false);
    }

    @Override
    protected int run(LockServiceClient client) throws InterruptedException {
        long warmMs = Durations.ms("--warm", warmSeconds, 0, MAX_SECONDS);
        long ms = Durations.ms("--seconds", seconds, 0.1, MAX_SECONDS);
        if (clients < 1 || clients > MAX_CLIENTS) {
            throw CommandFailure.usage("--clients must be 1 to " + MAX_CLIENTS + ", not " + clients);
        }
        String directory = "/ls/local/lockctl-bench-" + UUID.randomUUID();
        // Opening a session tells the client which replica is the leader. Otherwise a workload without sessions might
        // go through a follower, depending on what ran before it.
        shell().await(client.openSession(SessionOptions.named("lockctl bench")));
        shell().call(client, NodeApi.makeDirectory(directory, false, false));
        List<BenchResult> results = new ArrayList<>();
        try {
            for (Workload workload : workloads) {
                BenchLoad load = BenchLoad.start(client, workload, clients, directory, warmMs, ms);
                progress(load, workload, warmMs + ms);
                results.add(shell().await(load.result()));
            }
        } finally {
            shell().call(client, NodeApi.deleteNode(directory, true));
        }
        report(results);
        return results.stream().anyMatch(result -> result.operations() == 0) ? ExitStatus.REFUSED : ExitStatus.DONE;
    }

    private void report(List<BenchResult> results) {
        shell().print(Shell.listed("results", results, BenchResult::json), () -> {
            Table table =
                    new Table(console(), "WORKLOAD", "CLIENTS", "PER SECOND", "P50 MS", "P99 MS", "MAX MS", "ERRORS");
            for (BenchResult each : results) {
                table.row(
                        each.workload(),
                        Integer.toString(each.clients()),
                        String.format(Locale.ROOT, "%.0f", each.perSecond()),
                        ms(each.p50Ms()),
                        ms(each.p99Ms()),
                        ms(each.maxMs()),
                        each.errors() == 0 ? "0" : each.errors() + " " + each.errorKinds());
            }
            table.print();
        });
    }

    /** Shows a progress bar if colours are enabled, otherwise a line of text, and nothing with --json. */
    private void progress(BenchLoad load, Workload workload, long wholeMs) throws InterruptedException {
        boolean drawn = console().colour() && !shell().json();
        if (!drawn && !shell().json()) {
            console().note(workload + ", " + clients + " clients, " + Durations.text(wholeMs));
        }
        while (!load.isOver()) {
            TimeUnit.MILLISECONDS.sleep(Math.clamp(load.leftMs(), 1, PROGRESS_MS));
            if (drawn) {
                int filled = (int) (BAR * Math.min(wholeMs, wholeMs - load.leftMs()) / wholeMs);
                console()
                        .err()
                        .print("\r%-10s [%s%s] %s"
                                .formatted(workload, "#".repeat(filled), ".".repeat(BAR - filled), load.operations()));
                console().err().flush();
            }
        }
        if (drawn) {
            console().err().print("\r\u001b[K");
            console().err().flush();
        }
    }

    private static String ms(double value) {
        return String.format(Locale.ROOT, "%.2f", value);
    }
}
