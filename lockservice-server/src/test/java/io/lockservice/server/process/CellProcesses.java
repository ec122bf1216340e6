package io.lockservice.server.process;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.lockservice.derived.DerivedState;
import io.lockservice.derived.ReplicaProbe;
import io.lockservice.server.Backoff;
import io.lockservice.server.FreePorts;
import io.lockservice.server.Main;
import io.lockservice.server.Programs;
import io.lockservice.server.Release;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Three server processes with a data directory each, on free ports of the loopback address. */
public final class CellProcesses implements AutoCloseable {
    /** The number of members at the start. */
    public static final int REPLICAS = 3;

    /** How many more replicas can join. */
    private static final int SPARES = 2;

    private static final ObjectMapper JSON = new ObjectMapper();

    /** How long to wait for the cell. On a busy machine, a replica may need half a minute to start. */
    static final Duration WITHIN = Duration.ofMinutes(2);

    private static final Duration PROBE = Duration.ofSeconds(2);

    private final Path directory;
    private final List<String> fasterStart;
    private final List<String> jvmOptions;
    private List<String> wrapper = List.of();
    private List<Integer> httpPorts = List.of();
    private List<Integer> busPorts = List.of();
    private final Map<Integer, Process> running = new TreeMap<>();
    private @Nullable String firstOnClassPath;
    private List<Integer> dnsPorts = List.of();

    /** The replicas that run the current program. */
    private final Set<Integer> checkable = new TreeSet<>();

    /** The replicas that a signal has frozen or is ending. */
    private final Set<Integer> frozen = new TreeSet<>();

    /** Whether a replica has restarted, or was killed or got a signal, since the last check of the derived state. */
    private boolean isDisturbed;

    private final HttpClient http =
            HttpClient.newBuilder().connectTimeout(Duration.ofMillis(500)).build();

    /** A cell whose processes are not started yet. Their files are in {@code directory}. */
    public CellProcesses(Path directory, String... jvmOptions) throws IOException {
        this(directory, LibraryClasses.options(), List.of(jvmOptions));
    }

    /** The same with other options in place of {@link LibraryClasses#options}. */
    CellProcesses(Path directory, List<String> fasterStart, List<String> jvmOptions) throws IOException {
        this.directory = directory;
        this.fasterStart = fasterStart;
        this.jvmOptions = jvmOptions;
        move();
    }

    /** Gives every member new ports in the configuration. A replica uses them from its next start. */
    void move() throws IOException {
        List<Integer> ports = FreePorts.take(2 * (REPLICAS + SPARES));
        httpPorts = ports.subList(0, REPLICAS + SPARES);
        busPorts = ports.subList(REPLICAS + SPARES, ports.size());
        Files.writeString(directory.resolve("cell.yaml"), yaml(List.of(1, 2, 3)));
    }

    private String yaml(List<Integer> ids) {
        StringBuilder yaml = new StringBuilder("cell: test\nreplicas:\n");
        for (int id : ids) {
            yaml.append("  - {id: ").append(id).append(", host: 127.0.0.1, bus: ");
            yaml.append(busPort(id)).append(", http: ").append(httpPorts.get(id - 1));
            yaml.append("}\n");
        }
        return yaml.toString();
    }

    /** The port on which the other replicas reach this one. */
    int busPort(int id) {
        return busPorts.get(id - 1);
    }

    /** Starts a replica that is not in the cell yet. Its configuration lists only itself and replica 3. */
    void join(int id) throws IOException {
        Path file = directory.resolve("join-" + id + ".yaml");
        Files.writeString(file, yaml(List.of(3, id)));
        start(id, file, "--join");
    }

    /** Gives every member a DNS server, and returns the ports. Call this before any replica is started. */
    List<Integer> openDns() throws IOException {
        List<Integer> ports = FreePorts.take(REPLICAS);
        dnsPorts = ports;
        Path file = directory.resolve("cell.yaml");
        String yaml = Files.readString(file);
        for (int id = 1; id <= REPLICAS; id++) {
            String http = ", http: " + httpPorts.get(id - 1);
            yaml = yaml.replace(http, http + ", dns: " + ports.get(id - 1));
        }
        Files.writeString(file, yaml);
        return ports;
    }

    /** Adds a line to the configuration. Call this before any replica is started. */
    public void configure(String line) throws IOException {
        Files.writeString(directory.resolve("cell.yaml"), line + "\n", StandardOpenOption.APPEND);
    }

    /** Puts this command before that of each replica from its next start. It must replace itself by the replica. */
    void startThrough(String... command) {
        wrapper = List.of(command);
    }

    /** Starts a replica as an operator would. Its output goes to a file beside its data. */
    public void start(int id) {
        start(id, directory.resolve("cell.yaml"));
    }

    /** Replicas run this release from their next start. */
    void useRelease(Release release) {
        useFirst(release.classPath());
    }

    /** From their next start, replicas take their classes from {@code classPath} where it has them. */
    void useFirst(String classPath) {
        firstOnClassPath = classPath;
    }

    /** Replicas run the current program from their next start. */
    void useCurrent() {
        firstOnClassPath = null;
    }

    private List<String> program() {
        if (firstOnClassPath != null) {
            // Something comes before the libraries, so the class data does not fit.
            return Programs.java(
                    Main.class, firstOnClassPath + File.pathSeparator + LibraryClasses.CLASS_PATH, jvmOptions);
        }
        List<String> options =
                Stream.concat(fasterStart.stream(), jvmOptions.stream()).toList();
        return Programs.java(Main.class, LibraryClasses.CLASS_PATH, options);
    }

    /** Restores a replica's data directory from a backup as an operator would, and returns the exit status. */
    int restore(int id, Path from) throws IOException, InterruptedException {
        List<String> command = program();
        command.addAll(List.of("restore", "--from", from.toString(), "--data", data(id).toString()));
        command.addAll(List.of("--config", directory.resolve("cell.yaml").toString()));
        command.addAll(List.of("--replica", Integer.toString(id)));
        return Programs.start(command, logFile(id)).waitFor();
    }

    /** Runs an offline command of the server to its end. */
    Programs.Result run(String... arguments) throws IOException, InterruptedException {
        List<String> command = program();
        command.addAll(List.of(arguments));
        return Programs.run(command);
    }

    /** Starts a replica with a configuration file of its own. */
    void start(int id, Path config, String... options) {
        List<String> command = program();
        command.addAll(0, wrapper);
        command.addAll(List.of("--config", config.toString()));
        command.addAll(List.of(options));
        command.addAll(List.of("--replica", Integer.toString(id)));
        command.addAll(List.of("--data", data(id).toString()));
        try {
            isDisturbed |= running.put(id, Programs.start(command, logFile(id))) != null;
            frozen.remove(id);
            checkable.remove(id);
            if (firstOnClassPath == null) {
                checkable.add(id);
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** Starts a replica as the only member of its configuration. */
    void startAlone(int id) throws IOException {
        Path file = directory.resolve("alone.yaml");
        Files.writeString(file, yaml(List.of(id)));
        start(id, file);
    }

    /** Starts the first members. */
    public void startAll() {
        for (int id = 1; id <= REPLICAS; id++) {
            start(id);
        }
    }

    /** {@code kill -9}, and waits until the process is gone. */
    public void kill(int id) throws InterruptedException {
        Process process = process(id);
        isDisturbed = true;
        process.destroyForcibly().waitFor();
    }

    /** Sends a signal such as {@code STOP}, {@code CONT} or {@code TERM}. */
    public void signal(int id, String name) throws IOException, InterruptedException {
        isDisturbed = true;
        if (name.equals("CONT")) {
            frozen.remove(id);
        } else if (name.equals("STOP") || name.equals("TERM")) {
            frozen.add(id);
        }
        Programs.Result kill = Programs.run(
                List.of("kill", "-" + name, Long.toString(process(id).pid())));
        if (kill.status() != 0) {
            throw new IOException("kill -" + name + " failed: " + kill.output());
        }
    }

    /** The newest process of a replica. */
    public Process process(int id) {
        Process process = running.get(id);
        if (process == null) {
            throw new IllegalStateException("replica " + id + " was never started");
        }
        return process;
    }

    /** A replica's data directory. */
    public Path data(int id) {
        return directory.resolve("data-" + id);
    }

    /** What a replica has written to its log. */
    public String log(int id) throws IOException {
        return Files.readString(logFile(id));
    }

    private Path logFile(int id) {
        return directory.resolve("replica-" + id + ".log");
    }

    /** The URI of a path on a replica. */
    public URI uri(int id, String path) {
        return URI.create("http://127.0.0.1:" + httpPorts.get(id - 1) + path);
    }

    /** Same as {@link #awaitCell(Predicate, Duration)} with the usual duration. */
    JsonNode awaitCell(Predicate<JsonNode> wanted) throws InterruptedException {
        return awaitCell(wanted, WITHIN);
    }

    /** Asks the replicas in turn for {@code /v1/cell} until one gives the wanted answer, and returns that. */
    public JsonNode awaitCell(Predicate<JsonNode> wanted, Duration within) throws InterruptedException {
        long endNanos = System.nanoTime() + within.toNanos();
        @Nullable JsonNode last = null;
        Backoff backoff = new Backoff();
        for (int turn = 0; System.nanoTime() - endNanos < 0; turn++) {
            JsonNode cell = cell(1 + turn % REPLICAS);
            if (cell != null && wanted.test(cell)) {
                return cell;
            }
            last = cell == null ? last : cell;
            backoff.pause();
        }
        throw new AssertionError("the cell is not as wanted after " + within + "; last seen: " + last + logs());
    }

    /** Waits until this replica itself answers. The others may still count its last process as reachable. */
    void awaitAnswer(int id) throws InterruptedException {
        Backoff backoff = new Backoff();
        for (long endNanos = System.nanoTime() + WITHIN.toNanos(); cell(id) == null; ) {
            if (System.nanoTime() - endNanos >= 0) {
                throw new AssertionError("replica " + id + " does not answer after " + WITHIN + logs());
            }
            backoff.pause();
        }
    }

    /** Waits until the process of a replica has ended by itself. */
    void awaitExit(int id) throws InterruptedException {
        if (!process(id).waitFor(WITHIN.toSeconds(), TimeUnit.SECONDS)) {
            throw new AssertionError("replica " + id + " still runs after " + WITHIN + logs());
        }
    }

    /** The answer of a replica to {@code /v1/cell}; null if it does not answer or there is no leader. */
    public @Nullable JsonNode cell(int id) throws InterruptedException {
        try {
            HttpResponse<byte[]> answer = http.send(
                    HttpRequest.newBuilder(uri(id, "/v1/cell"))
                            .header("Lockservice-Timeout-Ms", "300")
                            .timeout(PROBE)
                            .build(),
                    HttpResponse.BodyHandlers.ofByteArray());
            return answer.statusCode() == 200 ? JSON.readTree(answer.body()) : null;
        } catch (IOException noAnswer) {
            return null;
        }
    }

    /** Waits for a leader other than {@code not}, and returns its id. 0 accepts any leader. */
    public int awaitLeader(int not) throws InterruptedException {
        return awaitCell(cell ->
                        cell.get("leader").asInt() != 0 && cell.get("leader").asInt() != not)
                .get("leader")
                .asInt();
    }

    /** Waits until all replicas are reachable and have the whole log. */
    public void awaitAllCaughtUp() throws InterruptedException {
        awaitCell(CellProcesses::allCaughtUp);
        checkDerivedState();
    }

    /** Checks the ready replicas after a fault. One that is not ready yet gets its turn at the next call. */
    private void checkDerivedState() {
        boolean isAnyLeft = false;
        for (int id : isDisturbed ? checkable : Set.<Integer>of()) {
            ReplicaProbe probe =
                    new ReplicaProbe(uri(id, "").toString(), id <= dnsPorts.size() ? dnsPorts.get(id - 1) : -1, null);
            if (!frozen.contains(id) && probe.isReady()) {
                DerivedState.check(probe);
            } else {
                isAnyLeft = true;
            }
        }
        isDisturbed = isAnyLeft;
    }

    /** Whether all replicas are reachable and have the whole log, according to the answer {@code cell}. */
    public static boolean allCaughtUp(JsonNode cell) {
        int good = 0;
        for (JsonNode replica : cell.get("replicas")) {
            good += replica.get("reachable").asBoolean() && isNear(replica) ? 1 : 0;
        }
        return good == REPLICAS;
    }

    /** Whether a replica in the answer of the cell has nearly all of the log. Its lag is null until the leader has heard from it. */
    public static boolean isNear(JsonNode replica) {
        long lagSlots = replica.get("lagSlots").asLong(-1);
        return lagSlots >= 0 && lagSlots < 50;
    }

    private String logs() {
        StringBuilder all = new StringBuilder();
        for (int id = 1; id <= REPLICAS; id++) {
            try {
                all.append("\n--- replica ").append(id).append('\n');
                all.append(log(id));
            } catch (IOException none) {
                all.append(none);
            }
        }
        return all.toString();
    }

    @Override
    public void close() {
        try {
            checkDerivedState();
        } finally {
            killAll();
        }
    }

    /** Kills all replicas that run, and waits until they are gone. */
    void killAll() {
        running.values().forEach(Process::destroyForcibly);
        running.values().forEach(process -> process.onExit().join());
    }
}
