package io.lockservice.client.soak;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lockservice.Endpoint;
import io.lockservice.Hold;
import io.lockservice.LeaderWork;
import io.lockservice.LockService;
import io.lockservice.client.observe.ClientObserver;
import io.lockservice.client.service.ServiceParts;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A program that uses {@link LockService} with its defaults. The main method runs many of them for a {@link Host}. */
final class JavaProgram implements ClientObserver {
    private static final Map<String, JavaProgram> PROGRAMS = new ConcurrentHashMap<>();
    private static final Executor THREADS = Executors.newCachedThreadPool();
    private static final AtomicLong CALLS = new AtomicLong();
    private static final AtomicLong RETRIES = new AtomicLong();

    private final String id;
    private final LockService client;
    private volatile @Nullable Hold own;

    private JavaProgram(String id, LockService client) {
        this.id = id;
        this.client = client;
    }

    public static void main(String[] arguments) {
        new BufferedReader(new InputStreamReader(System.in, UTF_8))
                .lines()
                .forEach(line -> THREADS.execute(() -> answer(line.split("\t", -1))));
        Runtime.getRuntime().halt(0);
    }

    private static void answer(String[] words) {
        String id = words[0];
        try {
            Object result = switch (words[1]) {
                case "count" -> CALLS.get() + " " + (CALLS.get() + RETRIES.get());
                case "open" -> open(id, words[2], words[3], words[4], words[5], Boolean.parseBoolean(words[6]));
                case "close" -> Objects.requireNonNull(PROGRAMS.remove(id)).close();
                default -> Objects.requireNonNull(PROGRAMS.get(id)).run(words[1], words[2]);
            };
            say(id, "done " + result);
        } catch (InterruptedException | RuntimeException failure) {
            say(id, "failed " + failure);
        }
    }

    private static void say(String id, String text) {
        System.out.println(id + " " + text.replace('\n', ' '));
    }

    private static String open(
            String id, String urls, String authority, String certificate, String key, boolean discovers) {
        var builder = LockService.builder().urls(urls).name(id).discoverReplicas(discovers);
        if (!authority.isEmpty()) {
            builder.authority(Path.of(authority)).certificate(Path.of(certificate), Path.of(key));
        }
        LockService client = builder.connect();
        JavaProgram program = new JavaProgram(id, client);
        ServiceParts.of(client).orElseThrow().client().observers().add(program);
        PROGRAMS.put(id, program);
        return "";
    }

    private Object run(String command, String name) throws InterruptedException {
        return switch (command) {
            case "hold" -> {
                Hold hold = client.lock(name);
                hold.onLost(() -> say(id, "lost " + name));
                own = hold;
                yield hold.sequencer();
            }
            case "register" -> client.register(name, Endpoint.of(id, "127.0.0.1", 8080));
            case "campaign" -> {
                THREADS.execute(() -> campaign(name));
                yield "";
            }
            case "watch" ->
                client.watch(
                        name, file -> see(name, Host.digest(file.orElseThrow().text())));
            case "follow" ->
                client.follow(
                        name, all -> see(name, all.stream().map(Endpoint::id).collect(Collectors.joining(" "))));
            case "read" -> client.read(name).orElseThrow().text();
            case "list" -> client.list(name).size();
            case "lock" -> {
                try (Hold hold = client.lock(name)) {
                    yield hold.token();
                }
            }
            case "get" -> client.request("GET", name, "");
            default -> throw new IllegalArgumentException("there is no command " + command);
        };
    }

    private void see(String name, String state) {
        say(id, "sees " + name + " " + state);
    }

    private void campaign(String name) {
        LeaderWork<RuntimeException> work = hold -> {
            say(id, "leads " + name);
            hold.waitLost();
            say(id, "lost " + name);
        };
        try {
            client.elect(name, work);
        } catch (InterruptedException | RuntimeException failure) {
            if (PROGRAMS.containsKey(id)) {
                say(id, "error " + failure);
            }
        }
    }

    private String close() {
        try (client) {
            Objects.requireNonNull(own).close();
        }
        return "";
    }

    @Override
    public void operation(String method, String path, Outcome outcome, int retries, long nanos) {
        CALLS.incrementAndGet();
        RETRIES.addAndGet(retries);
    }

    /** The client does not tell the retries of a keep-alive. */
    @Override
    public void keepAlive(Outcome outcome, long nanos) {
        CALLS.incrementAndGet();
    }

    @Override
    public void sessionEnded(boolean closedHere) {
        if (!closedHere) {
            say(id, "error a session has expired");
        }
    }
}
