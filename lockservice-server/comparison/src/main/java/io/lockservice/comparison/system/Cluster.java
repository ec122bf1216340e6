package io.lockservice.comparison.system;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** The servers of one system, as processes on this machine. They end with this program at the latest, and leave no files. */
public final class Cluster implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final int LAST_LINES = 15;

    private final Servers deployment;
    private final Profiler profiler;
    private final SlowSyncs syncs;
    private final Path directory;
    private final Map<Integer, Process> running = new ConcurrentSkipListMap<>();
    private final Removal removal;
    private Duration ended = Duration.ZERO;
    private Duration endedCompilers = Duration.ZERO;
    private Profile endedProfile = Profile.EMPTY;
    private boolean isOver;

    private Cluster(Servers deployment, Profiler profiler, SlowSyncs syncs, Path directory) {
        this.syncs = syncs;
        this.profiler = profiler;
        this.deployment = deployment;
        this.directory = directory;
        this.removal = Removal.after(this::end, directory);
    }

    /** Starts all servers without any data, and waits until they answer. Their files are in a new directory in {@code place}. */
    public static Cluster start(Servers deployment, Profiler profiler, SlowSyncs syncs, Path place)
            throws IOException, InterruptedException {
        Cluster cluster = new Cluster(deployment, profiler, syncs, Files.createTempDirectory(place, "servers-"));
        cluster.startAll();
        cluster.awaitReady();
        return cluster;
    }

    /** The numbers of all servers. */
    public List<Integer> servers() {
        return IntStream.rangeClosed(1, deployment.servers()).boxed().toList();
    }

    /** The numbers of the servers that were started and not killed. */
    public List<Integer> running() {
        return List.copyOf(running.keySet());
    }

    /** See {@link Servers#awaitPostponedWork}. */
    public void awaitPostponedWork() throws InterruptedException {
        deployment.awaitPostponedWork(running().stream().map(this::files).toList());
    }

    /** Starts the servers that do not run, with the data that they have. */
    public void startAll() throws IOException {
        for (int server : servers()) {
            start(server);
        }
    }

    /** Starts a server with the data that it has, unless it runs. */
    public synchronized void start(int server) throws IOException {
        if (isOver) {
            throw new IOException("the servers are being removed");
        }
        if (!running.containsKey(server)) {
            Path files = Files.createDirectories(files(server));
            ProcessBuilder command = syncs.of(profiler.sampling(deployment.command(server, files)));
            command.environment()
                    .merge("JDK_JAVA_OPTIONS", CompilerTime.KEEP_THREADS, (given, own) -> given + " " + own);
            running.put(
                    server,
                    command.redirectErrorStream(true)
                            .redirectOutput(
                                    ProcessBuilder.Redirect.appendTo(log(server).toFile()))
                            .start());
        }
    }

    /** Waits until all servers answer and one of them leads. */
    public void awaitReady() throws IOException, InterruptedException {
        for (int server : servers()) {
            if (!Waiting.until(() -> deployment.isReady(server) || !isAlive(server), PATIENCE) || !isAlive(server)) {
                throw new IOException(
                        "server " + server + " does not answer. The end of its log:\n" + endOfLog(server));
            }
        }
        leader();
    }

    /** The number of the server that leads. Waits until there is one. */
    public int leader() throws IOException, InterruptedException {
        int[] found = {0};
        boolean isFound = Waiting.until(
                () -> {
                    found[0] = servers().stream()
                            .filter(this::isAlive)
                            .filter(deployment::isLeader)
                            .findFirst()
                            .orElse(0);
                    return found[0] != 0;
                },
                PATIENCE);
        if (!isFound) {
            throw new IOException("no server leads. The end of the first log:\n" + endOfLog(1));
        }
        return found[0];
    }

    /** Kills a server, which cannot do anything about it. */
    public void kill(int server) throws InterruptedException {
        end(server, Process::destroyForcibly);
    }

    /** Sends SIGTERM to a server, and waits until it has exited. */
    public void stop(int server) throws InterruptedException {
        end(server, Process::destroy);
    }

    private void end(int server, Consumer<Process> signal) throws InterruptedException {
        Process process = running.remove(server);
        if (process != null) {
            endedProfile = endedProfile.plus(profiler.of(process.toHandle()));
            ended = ended.plus(cpu(process));
            endedCompilers = endedCompilers.plus(CompilerTime.of(process.toHandle()));
            signal.accept(process);
            process.waitFor();
        }
    }

    /** Stops a server without ending it, as a machine without a spare processor would. */
    public void freeze(int server) throws IOException, InterruptedException {
        signal("-STOP", server);
    }

    /** Lets a server continue. */
    public void resume(int server) throws IOException, InterruptedException {
        signal("-CONT", server);
    }

    private void signal(String signal, int server) throws IOException, InterruptedException {
        String process = Long.toString(process(server).pid());
        new ProcessBuilder("kill", signal, process).inheritIO().start().waitFor();
    }

    /** The process of a server. */
    public ProcessHandle process(int server) throws IOException {
        Process process = running.get(server);
        if (process == null) {
            throw new IOException("server " + server + " does not run");
        }
        return process.toHandle();
    }

    /** The CPU time that all servers have used so far, also those that were killed. */
    public Duration cpu() {
        return running.values().stream().map(Cluster::cpu).reduce(ended, Duration::plus);
    }

    private static Duration cpu(Process process) {
        return process.info().totalCpuDuration().orElse(Duration.ZERO);
    }

    /** The CPU time so far of each server that runs. */
    public List<Duration> cpuOfEach() {
        return running.values().stream().map(Cluster::cpu).toList();
    }

    /** The part of {@link #cpu()} that Java's compilers have used. */
    public Duration compilerCpu() {
        return running.values().stream()
                .map(Process::toHandle)
                .map(CompilerTime::of)
                .reduce(endedCompilers, Duration::plus);
    }

    /** The samples of all servers so far, also of those that were killed, and of this process, which has the clients. */
    public Profile profile() {
        return running.values().stream()
                .map(each -> profiler.of(each.toHandle()))
                .reduce(endedProfile.plus(profiler.of(ProcessHandle.current())), Profile::plus);
    }

    private boolean isAlive(int server) {
        Process process = running.get(server);
        return process != null && process.isAlive();
    }

    private Path files(int server) {
        return directory.resolve("server-" + server);
    }

    private Path log(int server) {
        return directory.resolve("server-" + server + ".log");
    }

    private String endOfLog(int server) throws IOException {
        List<String> lines = Files.readAllLines(log(server));
        return String.join("\n", lines.subList(Math.max(0, lines.size() - LAST_LINES), lines.size()));
    }

    /** Kills the servers and deletes their files. */
    @Override
    public void close() {
        removal.close();
    }

    private synchronized void end() {
        isOver = true;
        running.values().forEach(Process::destroyForcibly);
        try {
            for (Process each : running.values()) {
                each.waitFor();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        running.clear();
    }
}
