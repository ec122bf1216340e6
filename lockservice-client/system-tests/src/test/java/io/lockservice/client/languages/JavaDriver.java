package io.lockservice.client.languages;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lockservice.CellException;
import io.lockservice.CellFile;
import io.lockservice.Endpoint;
import io.lockservice.Hold;
import io.lockservice.InstanceOption;
import io.lockservice.Leader;
import io.lockservice.LockOption;
import io.lockservice.LockService;
import io.lockservice.Registration;
import io.lockservice.UnknownOutcomeException;
import io.lockservice.WriteOption;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Does what the shared scenarios say, with {@link LockService} alone. {@link Driver} has the commands. */
final class JavaDriver {
    static final PrintStream OUT = new PrintStream(System.out, true, UTF_8);

    private final LockService cell;
    private final AtomicReference<@Nullable UnknownOutcomeException> unknown = new AtomicReference<>();
    private final Map<String, Thread> jobs = new ConcurrentHashMap<>();
    private volatile @Nullable Hold held;
    private volatile @Nullable Registration registration;

    private JavaDriver(long leaseMs, long timeoutMs) {
        LockService.Builder builder = LockService.builder()
                .lease(Duration.ofMillis(leaseMs))
                .timeout(Duration.ofMillis(timeoutMs))
                .discoverReplicas("1".equals(System.getenv("DRIVER_DISCOVERS")));
        // Some tests run this driver with a released client, which lacks the method.
        if ("1".equals(System.getenv("DRIVER_BACKGROUND"))) {
            builder.startInBackground(true);
        }
        cell = builder.connect();
    }

    public static void main(String[] arguments) throws IOException {
        JavaDriver driver = new JavaDriver(Long.parseLong(arguments[0]), Long.parseLong(arguments[1]));
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            String[] words = (line + "\t\t\t").split("\t", -1);
            printLater(() -> words[0] + ": " + driver.resultOf(words));
        }
        // The client would take an open hold for running work, and leave its session to expire.
        Hold last = driver.held;
        if (last != null && last.isHeld()) {
            last.close();
        }
        driver.cell.close();
    }

    private static void printLater(Callable<String> line) {
        Thread thread = new Thread(() -> {
            try {
                OUT.println(line.call());
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        });
        thread.setDaemon(true);
        thread.start();
    }

    private Object resultOf(String[] words) throws InterruptedException {
        try {
            return run(words[0], words[1], words[2], words[3]);
        } catch (CellException failed) {
            return "error " + failed.code() + " " + failed;
        }
    }

    private Object run(String verb, String name, String second, String third) throws InterruptedException {
        switch (verb) {
            case "release" -> held().close();
            case "elect" -> cell.elect(name, this::lead, LockOption.note("java"));
            case "register" ->
                registration = cell.register(
                        name, Endpoint.of(second, "10.0.0.7", 8080).withTags(second));
            case "checked" ->
                registration = cell.register(
                        name,
                        Endpoint.of(second, "127.0.0.1", Integer.parseInt(third)),
                        InstanceOption.check(Map.of("http", "/" + second, "intervalMs", 500)),
                        InstanceOption.down("starting"));
            case "started" -> await(registration().started());
            case "report" -> await(report(name, second));
            case "deregister" -> registration().close();
            case "tree" -> cell.watchDirectory(name, JavaDriver::printFiles);
            case "leaders" ->
                cell.watchLeader(
                        name,
                        leader ->
                                OUT.println("led by " + leader.map(Leader::note).orElse("-")));
            case "watch" ->
                cell.watch(
                        name,
                        file -> OUT.println("seen " + file.map(CellFile::text).orElse("-")));
            case "follow" -> cell.follow(name, all -> all.forEach(each -> OUT.println("follows " + each.id())));
            case "work" -> work(name, Path.of(second), !third.isEmpty());
            case "nest" -> nest(name, Path.of(second));
            case "hold" -> new JavaPart(cell, name, second).hold(third);
            case "stand" ->
                new JavaPart(cell, name, second)
                        .stand(third.isEmpty() ? new LockOption[0] : new LockOption[] {LockOption.retryOnError()});
            case "advertise" -> new JavaPart(cell, name, second).stand(advertisement(third), LockOption.retryOnError());
            case "once" -> {
                jobs.put(second, Thread.currentThread());
                new JavaPart(cell, name, second).once(third);
            }
            case "cancel" -> Objects.requireNonNull(jobs.get(name)).interrupt();
            case "cycle" -> cycle(name, Integer.parseInt(second));
            case "many" -> many(name, Integer.parseInt(second));
            case "close" -> cell.close();
            case "ephemeral" ->
                cell.write(URI.create(name).getPath().substring("/v1/files".length()), "", WriteOption.ephemeral());
            default -> {
                return ask(verb, name, second, third);
            }
        }
        return "ok";
    }

    private Object ask(String verb, String name, String second, String third) throws InterruptedException {
        return switch (verb) {
            case "lock" -> lock(name, second);
            case "remaining" -> held().remaining().toMillis();
            case "leader" -> cell.leader(name).map(Leader::note).orElse("-");
            case "fenced" -> fenced(name, held());
            case "resolve" ->
                cell.resolve(name, second).stream()
                        .map(each -> each.id() + "@" + each.hostAndPort())
                        .toList();
            case "read" ->
                cell.read(name).map(file -> file.text() + " " + file.version()).orElse("error no-such-node");
            case "write" -> write(name, second, third);
            case "delete" -> second.isEmpty() ? cell.delete(name) : cell.delete(name, WriteOption.ifVersion(second));
            case "list" -> "[" + String.join(",", cell.list(name)) + "]";
            case "get" -> cell.request("GET", name, "").strip();
            default -> throw new IllegalArgumentException(verb);
        };
    }

    private Hold held() {
        return Objects.requireNonNull(held);
    }

    private Registration registration() {
        return Objects.requireNonNull(registration);
    }

    private LockOption advertisement(String words) {
        String[] parts = words.split("[/,]", -1);
        return switch (parts.length) {
            case 1 -> LockOption.advertise(registration());
            case 2 -> LockOption.advertise(parts[0], parts[1]);
            default -> LockOption.advertise(parts[0], parts[1], parts[2]);
        };
    }

    private CompletableFuture<Void> report(String status, String reason) {
        return switch (status) {
            case "up" -> registration().reportUp();
            case "down" -> registration().reportDown(reason);
            default -> registration().drain(reason);
        };
    }

    private static void await(CompletableFuture<Void> answer) {
        try {
            answer.join();
        } catch (CompletionException failed) {
            throw failed.getCause() instanceof CellException cause ? cause : failed;
        }
    }

    private static void printFiles(Map<String, CellFile> files) {
        List<String> all = new ArrayList<>();
        files.forEach((leaf, file) -> {
            byte[] content = file.content();
            all.add(leaf + "=" + HexFormat.of().formatHex(content, 0, Math.min(4, content.length)) + "@"
                    + file.version());
        });
        OUT.println("files [" + String.join(",", all) + "]");
    }

    private long lock(String name, String waitMs) throws InterruptedException {
        Hold hold = waitMs.isEmpty() ? cell.lock(name) : cell.tryLock(name, Duration.ofMillis(Long.parseLong(waitMs)));
        held = hold;
        printLater(() -> {
            hold.waitLost();
            return "lost";
        });
        return hold.token();
    }

    private void work(String name, Path end, boolean looks) throws InterruptedException {
        try (Hold hold = cell.lock(name)) {
            OUT.println("works " + name + " " + hold.token());
            for (boolean isLooking = looks; !Files.exists(end); Thread.sleep(50)) {
                if (isLooking && !hold.isHeld()) {
                    isLooking = false;
                    OUT.println("told " + name);
                }
            }
        }
    }

    private void nest(String name, Path end) throws InterruptedException {
        try (Hold hold = cell.lock(name)) {
            OUT.println("works " + name + " " + hold.token());
            while (!Files.exists(end)) {
                Thread.sleep(50);
            }
            try (Hold inner = cell.lock(name + "-inner")) {
                cell.write(name + "-data", "", WriteOption.fencedBy(inner));
            }
        }
    }

    private void cycle(String name, int count) throws InterruptedException {
        for (int i = 0; i < count; i++) {
            try (Hold hold = cell.lock(name)) {
                hold.waitLost(Duration.ofMillis(5));
            }
        }
    }

    private void many(String prefix, int count) {
        IntStream.range(0, count)
                .mapToObj(
                        each -> CompletableFuture.runAsync(() -> keep(prefix + each), work -> new Thread(work).start()))
                .toList()
                .forEach(CompletableFuture::join);
    }

    private void keep(String name) {
        try {
            cell.lock(name).onLost(() -> OUT.println("lost"));
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private String fenced(String name, Hold with) throws InterruptedException {
        return with.token() + " " + cell.write(name, "fenced", WriteOption.fencedBy(with));
    }

    private String write(String name, String content, String version) throws InterruptedException {
        List<WriteOption> options = new ArrayList<>();
        if (!version.isEmpty()) {
            options.add(version.equals("-") ? WriteOption.ifMissing() : WriteOption.ifVersion(version));
        }
        UnknownOutcomeException earlier = unknown.getAndSet(null);
        if (earlier != null) {
            options.add(WriteOption.repeating(earlier));
        }
        try {
            return cell.write(name, content, options.toArray(WriteOption[]::new));
        } catch (UnknownOutcomeException e) {
            unknown.set(e);
            throw e;
        }
    }

    private void lead(Hold hold) throws InterruptedException {
        held = hold;
        OUT.println("leads " + hold.token() + " " + System.nanoTime());
        for (long now = System.nanoTime(); hold.isHeld(); now = System.nanoTime()) {
            OUT.println("believes " + hold.token() + " " + now);
            hold.waitLost(Duration.ofMillis(50));
        }
        OUT.println("stopped " + hold.token());
    }
}
