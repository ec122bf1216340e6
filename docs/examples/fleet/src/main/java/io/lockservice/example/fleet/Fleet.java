package io.lockservice.example.fleet;

import com.sun.net.httpserver.HttpServer;
import io.lockservice.Endpoint;
import io.lockservice.Hold;
import io.lockservice.LockOption;
import io.lockservice.LockService;
import io.lockservice.Registration;
import io.lockservice.Subscription;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Machines register themselves, with their health. An elected manager compares that with what should run, and repairs the
 * difference. A machine is a process here; yours might be a virtual machine or a container.
 */
public final class Fleet {
    private static final String SERVICE = "fleet";
    private static final List<String> WANTED = List.of("machine-1", "machine-2", "machine-3");

    /** How long a new machine has to register before the manager tries again. */
    private static final long BOOT_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final LockService cell;
    private final Map<String, Endpoint> announced = new HashMap<>();

    private Fleet(LockService cell) {
        this.cell = cell;
    }

    static void main(String[] arguments) throws Exception {
        if (arguments.length != 2 || !List.of("manager", "machine").contains(arguments[0])) {
            System.err.println("usage: fleet.jar manager NAME | machine NAME");
            System.exit(2);
        }
        String name = arguments[1];
        LockService cell = LockService.builder()
                .name(name)
                .lease(Duration.ofSeconds(5))
                .startInBackground(arguments[0].equals("machine"))
                .connect();
        Runtime.getRuntime().addShutdownHook(new Thread(cell::close));
        if (arguments[0].equals("machine")) {
            runMachine(cell, name);
        } else {
            // Two managers would both repair each fault.
            cell.elect("/ls/local/examples/fleet-manager", new Fleet(cell)::manage, LockOption.retryOnError());
        }
    }

    /** Runs until another machine has taken the name. */
    private static void runMachine(LockService cell, String name) throws IOException, InterruptedException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        Endpoint self = Endpoint.of(name, "127.0.0.1", server.getAddress().getPort())
                .withMetadata("pid", Long.toString(ProcessHandle.current().pid()));
        // A registration only shows that a machine is alive. This request simulates a failed health check.
        CountDownLatch broken = new CountDownLatch(1);
        server.createContext("/break", request -> {
            request.sendResponseHeaders(204, -1);
            request.close();
            broken.countDown();
        });
        server.start();

        // The client keeps the machine registered, even after an outage.
        Registration healthy = cell.register(SERVICE, self.withTags("healthy"));
        cell.follow(SERVICE, all -> {
            if (all.stream()
                    .anyMatch(each -> each.id().equals(name) && !each.metadata().equals(self.metadata()))) {
                IO.println("the old " + name + " was replaced, and stops");
                System.exit(0);
            }
        });
        broken.await();
        cell.register(SERVICE, self.withTags("broken"));
        healthy.close();
    }

    /** The manager looks at the state, not at changes. So a new manager needs nothing from the last one. */
    private void manage(Hold hold) throws IOException, InterruptedException {
        IO.println("this manager is in charge");
        AtomicReference<List<Endpoint>> fleet = new AtomicReference<>(List.of());
        Subscription following = cell.follow(SERVICE, fleet::set);
        Map<String, Long> bootingSince = new HashMap<>();
        try (following) {
            // A manager that cannot reach the cell stops leading, so it never repairs from an outdated list.
            do {
                bootingSince.values().removeIf(nanos -> System.nanoTime() - nanos > BOOT_NANOS);
                for (String name : WANTED) {
                    repair(name, Objects.requireNonNull(fleet.get()), bootingSince);
                }
            } while (!hold.waitLost(Duration.ofMillis(200)));
        } finally {
            IO.println("this manager is no longer in charge");
        }
    }

    private void repair(String name, List<Endpoint> fleet, Map<String, Long> bootingSince) throws IOException {
        Endpoint found =
                fleet.stream().filter(each -> each.id().equals(name)).findAny().orElse(null);
        if (found != null && found.tags().contains("healthy")) {
            bootingSince.remove(name);
            if (!found.equals(announced.put(name, found))) {
                IO.println(name + " is healthy at " + found.hostAndPort() + ", pid "
                        + found.metadata().get("pid"));
            }
        } else if (bootingSince.putIfAbsent(name, System.nanoTime()) == null) {
            IO.println(name + " is " + (found != null ? "broken" : "missing") + ": starting a new one");
            boot(name);
        }
    }

    /** Doing this twice does no harm: the later machine takes over the entry, because it has the same id. */
    private static void boot(String name) throws IOException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        new ProcessBuilder(java, "-cp", System.getProperty("java.class.path"), Fleet.class.getName(), "machine", name)
                .inheritIO()
                .start();
    }
}
