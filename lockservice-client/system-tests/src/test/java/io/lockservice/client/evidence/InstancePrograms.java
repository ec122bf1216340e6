package io.lockservice.client.evidence;

import io.lockservice.process.CellProcesses;
import io.lockservice.process.RunningProgram;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

/** The programs that register the instances, and a spare program that can replace one of them. */
final class InstancePrograms implements AutoCloseable {
    static final String SERVICE = "web";

    private static final List<String> IDS = List.of("a", "b", "c");
    /** Nothing listens on these ports. */
    private static final int FIRST_PORT = 40_000;

    private final CellProcesses cell;
    private final RegistryLedger ledger;
    private final long leaseMs;
    private final List<Running> running = new ArrayList<>();
    private final List<RunningProgram> started = new ArrayList<>();
    private int ports = FIRST_PORT;
    private RunningProgram spare;
    private boolean isSpareReady;

    /** A running program with its newest registration. */
    static final class Running {
        private final KnownInstance instance;
        private final RunningProgram process;
        private RegistryLedger.Entry entry;

        Running(KnownInstance instance, RunningProgram process, RegistryLedger.Entry entry) {
            this.instance = instance;
            this.process = process;
            this.entry = entry;
        }

        KnownInstance instance() {
            return instance;
        }

        RunningProgram process() {
            return process;
        }

        RegistryLedger.Entry entry() {
            return entry;
        }

        /** The program registers again. */
        void again(RegistryLedger.Entry next) {
            entry = next;
        }
    }

    InstancePrograms(CellProcesses cell, RegistryLedger ledger, long leaseMs) throws IOException {
        this.cell = cell;
        this.ledger = ledger;
        this.leaseMs = leaseMs;
        this.spare = started();
    }

    private RunningProgram started() throws IOException {
        List<String> arguments = new ArrayList<>(List.of(Long.toString(leaseMs)));
        arguments.addAll(Arrays.asList(cell.urls()));
        RunningProgram process =
                RunningProgram.start(InstanceProgram.class, arguments, ProcessBuilder.Redirect.DISCARD);
        started.add(process);
        return process;
    }

    /** Starts all programs, and waits until their instances are registered. */
    void start() throws IOException, InterruptedException {
        for (String id : IDS) {
            running.add(register(id));
        }
        for (Running each : running) {
            registered(each);
        }
    }

    /** Lets the spare program register this instance, and starts another spare program. */
    private Running register(String id) throws IOException, InterruptedException {
        awaitSpare();
        RunningProgram process = spare;
        isSpareReady = false;
        spare = started();
        KnownInstance instance = new KnownInstance(SERVICE, id, ports++);
        RegistryLedger.Entry entry = ledger.begins(instance, System.nanoTime());
        process.type(String.join(
                " ",
                "program-" + id,
                instance.service(),
                instance.id(),
                "127.0.0.1",
                Integer.toString(instance.port())));
        return new Running(instance, process, entry);
    }

    /** Waits until the program reports its registration, and returns the time of that report. */
    static long registered(Running program) throws InterruptedException {
        long atNanos = program.process().awaitLine("registered").atNanos();
        program.entry().registered(atNanos);
        return atNanos;
    }

    /** Chooses one of the programs. */
    Running any(Random random) {
        return running.get(random.nextInt(running.size()));
    }

    /** Replaces a dead program with the spare one, under the same client name. */
    Running replace(Running dead) throws IOException, InterruptedException {
        Running next = register(dead.instance().id());
        running.set(running.indexOf(dead), next);
        return next;
    }

    /** Waits until the spare program is ready, so that its start does not slow down the next measurement. */
    void awaitSpare() throws InterruptedException {
        if (!isSpareReady) {
            spare.awaitLine("ready");
            isSpareReady = true;
        }
    }

    /** Reports of living programs that have lost their registration. */
    List<String> complaints() {
        return running.stream()
                .flatMap(each -> each.process().rest().stream().map(line -> each.instance() + " says " + line))
                .toList();
    }

    @Override
    public void close() {
        started.forEach(RunningProgram::close);
    }
}
