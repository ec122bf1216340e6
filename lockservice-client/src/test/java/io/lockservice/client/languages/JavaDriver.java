package io.lockservice.client.languages;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lockservice.api.PercentText;
import io.lockservice.client.ClientOptions;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.LockServiceException;
import io.lockservice.client.NoLeaderException;
import io.lockservice.client.Operation;
import io.lockservice.client.OutcomeUnknownException;
import io.lockservice.client.Session;
import io.lockservice.client.SessionOptions;
import io.lockservice.client.election.Candidate;
import io.lockservice.client.election.ElectionOptions;
import io.lockservice.client.election.Leader;
import io.lockservice.client.election.LeaderElection;
import io.lockservice.client.election.Leadership;
import io.lockservice.client.lock.DistributedLock;
import io.lockservice.client.lock.HeldLock;
import io.lockservice.client.lock.LockOptions;
import io.lockservice.client.registry.Instance;
import io.lockservice.client.registry.NameRegistry;
import io.lockservice.client.transport.Response;
import io.lockservice.client.watch.Gap;
import io.lockservice.client.watch.Watch;
import io.lockservice.client.watch.WatchEvent;
import io.lockservice.client.watch.WatchListener;
import io.lockservice.client.watch.WatchOptions;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Does what the shared scenarios say. {@link Driver} has the commands. */
final class JavaDriver {
    private static final PrintStream OUT = new PrintStream(System.out, true, UTF_8);

    private final LockServiceClient client;
    private final SessionOptions sessions;
    private final NameRegistry registry;
    private final AtomicReference<@Nullable String> unknownKey = new AtomicReference<>();
    private volatile @Nullable Held held;

    private record Held(
            long token,
            String sequencer,
            LongSupplier remainingMs,
            @Nullable Session session) {}

    private JavaDriver(long leaseMs, long timeoutMs) {
        ClientOptions options = ClientOptions.of(
                        System.getenv("LOCKSERVICE_CELL").split(","))
                .operationTimeoutMs(timeoutMs)
                .cellId(System.getenv("LOCKSERVICE_CELL_ID"))
                .followLeader(false);
        if (System.getenv("LOCKSERVICE_AUTHORITY") != null) {
            options.authority(file("AUTHORITY"));
        }
        if (System.getenv("LOCKSERVICE_BEARER_TOKEN_FILE") != null) {
            options.bearerTokenFile(file("BEARER_TOKEN_FILE"));
        }
        if (System.getenv("LOCKSERVICE_CERTIFICATE") != null) {
            options.certificate(
                    file("CERTIFICATE"), Path.of(file("CERTIFICATE").toString().replace(".pem", ".key")));
        }
        client = LockServiceClient.connect(options);
        sessions = SessionOptions.named("java").withLeaseMs(leaseMs);
        registry = NameRegistry.of(client, sessions, 10);
    }

    private static Path file(String variable) {
        return Path.of(System.getenv("LOCKSERVICE_" + variable));
    }

    public static void main(String[] arguments) throws IOException {
        JavaDriver driver = new JavaDriver(Long.parseLong(arguments[0]), Long.parseLong(arguments[1]));
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            String[] words = (line + "\t\t\t").split("\t", -1);
            inBackground(() -> OUT.println(words[0] + ": " + driver.resultOf(words)));
        }
        driver.client.close();
    }

    private static void inBackground(Runnable work) {
        Thread thread = new Thread(work);
        thread.setDaemon(true);
        thread.start();
    }

    private static <T> T await(Future<T> future) {
        return future.await();
    }

    private Object resultOf(String[] words) {
        try {
            return Objects.requireNonNullElse(run(words[0], words[1], words[2], words[3]), "ok");
        } catch (LockServiceException failed) {
            return "error " + (failed instanceof NoLeaderException ? "unavailable" : failed.code()) + " " + failed;
        }
    }

    private @Nullable Object run(String verb, String name, String second, String third) {
        return switch (verb) {
            case "lock" -> lock(name, second);
            case "remaining" -> held().remainingMs().getAsLong();
            case "release" -> await(Objects.requireNonNull(held().session()).shutdown());
            case "elect" ->
                LeaderElection.candidate(
                        client,
                        name,
                        new Believer(),
                        ElectionOptions.named("java").withSession(sessions).withNote("java"));
            case "leader" ->
                await(LeaderElection.currentLeader(client, name))
                        .map(Leader::note)
                        .orElse("-");
            case "fenced" -> fenced(name, held());
            case "register" ->
                await(registry.register(
                                name, second, Instance.at("10.0.0.7", 8080).withTags(second))
                        .registered());
            case "resolve" ->
                await(registry.resolve(name)).instances(second).stream()
                        .map(each -> each.id() + "@" + each.hostAndPort())
                        .toList();
            case "read" -> read(name);
            case "write" -> write(name, second, third);
            case "watch" -> watch(name);
            case "ephemeral" ->
                await(await(client.openSession(sessions))
                        .execute(Operation.put(name))
                        .mapEmpty());
            case "get" ->
                await(client.execute(Operation.get(name))).body().toString().strip();
            default -> throw new IllegalArgumentException(verb);
        };
    }

    private Held held() {
        return Objects.requireNonNull(held);
    }

    private long lock(String name, String waitMs) {
        Session session = await(client.openSession(sessions));
        LockOptions options = waitMs.isEmpty()
                ? LockOptions.exclusive()
                : LockOptions.exclusive().waitAtMost(Duration.ofMillis(Long.parseLong(waitMs)));
        HeldLock lock = await(DistributedLock.of(session).acquireAsync(name, options));
        held = new Held(lock.token(), lock.sequencer(), lock::remainingMs, session);
        inBackground(() -> {
            while (lock.isHeld()) {
                pause();
            }
            OUT.println("lost");
        });
        return lock.token();
    }

    private static void pause() {
        LockSupport.parkNanos(50_000_000);
    }

    private static Operation put(String name, String content) {
        return Operation.put("/v1/files" + PercentText.encode(name) + "?parents=true")
                .withBody(Buffer.buffer(content));
    }

    private String fenced(String name, Held with) {
        Response written = await(client.execute(put(name, "fenced").fencedBy(with.sequencer())));
        return with.token() + " " + written.header("ETag");
    }

    private String read(String name) {
        Response file = await(client.execute(Operation.get("/v1/files" + PercentText.encode(name))));
        return file.body() + " " + file.header("ETag");
    }

    private @Nullable String write(String name, String content, String version) {
        Operation put = put(name, content);
        if (!version.isEmpty()) {
            put = version.equals("-") ? put.header("If-None-Match", "*") : put.header("If-Match", version);
        }
        String key = unknownKey.getAndSet(null);
        try {
            return await(client.execute(key == null ? put : put.idempotencyKey(key)))
                    .header("ETag");
        } catch (OutcomeUnknownException unknown) {
            unknownKey.set(unknown.idempotencyKey());
            throw unknown;
        }
    }

    private Watch watch(String name) {
        Runnable look = () -> inBackground(() -> {
            synchronized (this) {
                String read = resultOf(new String[] {"read", name, "", ""}).toString();
                OUT.println("seen " + (read.startsWith("error no-such-node") ? "-" : read.replaceFirst(" \\S+$", "")));
            }
        });
        Watch watch = Watch.of(client, name, WatchOptions.node(), new WatchListener() {
            @Override
            public void changed(List<WatchEvent> events) {
                look.run();
            }

            @Override
            public void missed(Gap gap) {
                look.run();
            }
        });
        await(watch.start());
        look.run();
        return watch;
    }

    private final class Believer implements Candidate {
        @Override
        public void elected(Leadership leadership) {
            held = new Held(leadership.token(), leadership.sequencer(), leadership::remainingMs, null);
            OUT.println("leads " + leadership.token() + " " + System.nanoTime());
            for (long now = System.nanoTime(); leadership.isLeader(); now = System.nanoTime()) {
                OUT.println("believes " + leadership.token() + " " + now);
                pause();
            }
            OUT.println("stopped " + leadership.token());
        }

        @Override
        public void revoked() {}
    }
}
