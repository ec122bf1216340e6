package io.lockservice.comparison.paired;

import io.lockservice.LockService;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The clients of one build. This class runs with only that build's jar, so it has no nested classes and uses nothing else of this module.
 *
 * <p>It reads orders, one in a line, and answers each with the number of operations so far. An operation that fails ends the process.
 */
final class ClientProgram {
    private static final byte[] CONTENT = new byte[256];
    private static final Pattern RELEASE = Pattern.compile("\"release\":\"([^\"]+)");

    private final List<LockService> clients = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private final AtomicLong left = new AtomicLong();
    private final AtomicLong done = new AtomicLong();

    private final String[] urls;

    private ClientProgram(String[] urls) {
        this.urls = urls;
    }

    /** The arguments are the number of clients and the cell's URLs. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        Thread.setDefaultUncaughtExceptionHandler((_, failure) -> {
            System.err.println("a client has failed: " + failure);
            Runtime.getRuntime().halt(1);
        });
        new Random(1).nextBytes(CONTENT);
        ClientProgram program = new ClientProgram(Arrays.copyOfRange(arguments, 1, arguments.length));
        program.connect(Integer.parseInt(arguments[0]));
        BufferedReader orders = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String order = orders.readLine(); order != null; order = orders.readLine()) {
            program.obey(order.split(" ", -1));
            System.out.println(program.done.get());
        }
        Runtime.getRuntime().halt(0);
    }

    /** The first lock opens a session, which takes the client to the leader. */
    private void connect(int count) throws InterruptedException {
        for (int number = 0; number < count; number++) {
            LockService client = LockService.builder()
                    .urls(urls)
                    .timeout(Duration.ofMinutes(1))
                    .connect();
            client.lock(name("lock", number)).close();
            client.write(name("file", number), CONTENT);
            clients.add(client);
        }
    }

    private static String name(String kind, int number) {
        return "/ls/local/paired/" + kind + "-" + number;
    }

    private void obey(String[] order) throws InterruptedException {
        switch (order[0]) {
            case "begin" -> begin(order[1], Long.parseLong(order[2]));
            case "stop" -> left.set(0);
            case "finish" -> {
                for (Thread each : threads) {
                    each.join();
                }
                threads.clear();
            }
            case "count" -> {}
            default -> throw new IllegalArgumentException("unknown order: " + order[0]);
        }
    }

    private void begin(String load, long operations) {
        left.set(operations);
        IntStream.range(0, clients.size()).forEach(number -> threads.add(new Thread(() -> work(load, number))));
        threads.forEach(Thread::start);
    }

    private void work(String load, int number) {
        LockService client = clients.get(number);
        String file = name("file", number);
        String lock = name("lock", number);
        try {
            while (left.getAndDecrement() > 0) {
                switch (load) {
                    case "WRITES" -> client.write(file, CONTENT);
                    case "LOCKS" -> client.lock(lock).close();
                    case "READS" -> {
                        if (client.read(file).isEmpty()) {
                            throw new IllegalStateException(file + " is missing");
                        }
                    }
                    case "HTTP" -> lockByHttp(urls[number % urls.length], name("http", number));
                    default -> throw new IllegalArgumentException("unknown load: " + load);
                }
                done.incrementAndGet();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** A one-request lock and its release, on a kept connection. */
    private static void lockByHttp(String replica, String lock) throws IOException {
        HttpURLConnection acquire = request("PUT", replica + "/v1/locks" + lock);
        acquire.setRequestProperty("Content-Type", "application/json");
        acquire.setDoOutput(true);
        acquire.getOutputStream().write("{\"leaseMs\":12000}".getBytes(StandardCharsets.UTF_8));
        Matcher release = RELEASE.matcher(reply(acquire));
        if (!release.find()) {
            throw new IOException("the grant of " + lock + " has no path for its release");
        }
        reply(request("DELETE", replica + release.group(1)));
    }

    private static HttpURLConnection request(String method, String url) throws IOException {
        HttpURLConnection request = (HttpURLConnection) URI.create(url).toURL().openConnection();
        request.setRequestMethod(method);
        return request;
    }

    private static String reply(HttpURLConnection request) throws IOException {
        try (InputStream body = request.getInputStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
