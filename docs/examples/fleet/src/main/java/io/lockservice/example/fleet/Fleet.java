package io.lockservice.example.fleet;

import com.sun.net.httpserver.HttpServer;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.LockServiceException;
import io.lockservice.client.SessionOptions;
import io.lockservice.client.election.Candidate;
import io.lockservice.client.election.ElectionOptions;
import io.lockservice.client.election.LeaderElection;
import io.lockservice.client.election.Leadership;
import io.lockservice.client.registry.Instance;
import io.lockservice.client.registry.InstanceTakenException;
import io.lockservice.client.registry.NameRegistry;
import io.lockservice.client.registry.Registration;
import io.lockservice.client.registry.RegistrationListener;
import io.lockservice.client.registry.Service;
import io.lockservice.client.registry.ServiceInstance;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Machines register themselves, with their health. An elected manager compares that with what should run, and repairs the
 * difference. A machine is a process here; yours might be a virtual machine or a container.
 */
public final class Fleet implements Candidate {
    private static final String LOCAL_CELL = "http://127.0.0.1:7301,http://127.0.0.1:7302,http://127.0.0.1:7303";
    private static final String SERVICE = "fleet";
    private static final List<String> WANTED = List.of("machine-1", "machine-2", "machine-3");

    /** How long a new machine has to register before the manager tries again. */
    private static final long BOOT_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final NameRegistry registry;
    private final Map<String, ServiceInstance> announced = new HashMap<>();

    private Fleet(NameRegistry registry) {
        this.registry = registry;
    }

    public static void main(String[] arguments) throws Exception {
        if (arguments.length != 2 || !List.of("manager", "machine").contains(arguments[0])) {
            System.err.println("usage: fleet.jar manager NAME | machine NAME");
            System.exit(2);
        }
        String name = arguments[1];
        LockServiceClient client = LockServiceClient.connect(
                System.getenv().getOrDefault("LOCKSERVICE_CELL", LOCAL_CELL).split(","));
        Runtime.getRuntime().addShutdownHook(new Thread(client::close));
        SessionOptions session = SessionOptions.named(name).withLeaseMs(5_000);
        NameRegistry registry = NameRegistry.of(client, session, 1);
        if (arguments[0].equals("machine")) {
            runMachine(registry, name);
        } else {
            // Two managers would both repair each fault.
            ElectionOptions options = ElectionOptions.named(name).withSession(session);
            LeaderElection.candidate(client, "/ls/local/examples/fleet-manager", new Fleet(registry), options);
            new CountDownLatch(1).await();
        }
    }

    /** Runs until another machine has taken the name. */
    private static void runMachine(NameRegistry registry, String name) throws IOException, InterruptedException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        Instance self = Instance.at("127.0.0.1", server.getAddress().getPort())
                .withMetadata("pid", Long.toString(ProcessHandle.current().pid()));
        // The machine registers once. The registry keeps it registered, even after an outage.
        Registration registration = registry.register(SERVICE, name, self.withTags("healthy"));
        CountDownLatch replaced = new CountDownLatch(1);
        registration.addListener(new RegistrationListener() {
            @Override
            public void lost(Registration lost, LockServiceException reason) {
                if (reason instanceof InstanceTakenException) {
                    replaced.countDown();
                }
            }
        });
        // A session only shows that a machine is alive. This request simulates a failed health check.
        server.createContext("/break", request -> {
            registration.update(self.withTags("broken"));
            request.sendResponseHeaders(204, -1);
            request.close();
        });
        server.start();
        replaced.await();
        System.out.println("the old " + name + " was replaced, and stops");
        server.stop(0);
    }

    /** The manager looks at the state, not at changes. So a new manager needs nothing from the last one. */
    @Override
    public void elected(Leadership leadership) throws IOException, InterruptedException {
        System.out.println("this manager is in charge");
        Service fleet = registry.resolve(SERVICE).await();
        Map<String, Long> bootingSince = new HashMap<>();
        // A manager that cannot reach the cell stops leading, so it never repairs from an outdated list.
        while (leadership.isLeader()) {
            bootingSince.values().removeIf(nanos -> System.nanoTime() - nanos > BOOT_NANOS);
            for (String name : WANTED) {
                Optional<ServiceInstance> found = fleet.instances().stream()
                        .filter(each -> each.id().equals(name))
                        .findAny();
                if (found.isPresent() && found.get().tags().contains("healthy")) {
                    bootingSince.remove(name);
                    if (!found.get().equals(announced.put(name, found.get()))) {
                        System.out.println(
                                name + " is healthy at " + found.get().hostAndPort() + ", pid "
                                        + found.get().metadata().get("pid"));
                    }
                } else if (bootingSince.putIfAbsent(name, System.nanoTime()) == null) {
                    System.out.println(
                            name + " is " + (found.isPresent() ? "broken" : "missing") + ": starting a new one");
                    boot(name);
                }
            }
            Thread.sleep(200);
        }
    }

    @Override
    public void revoked() {
        System.out.println("this manager is no longer in charge");
    }

    /** Doing this twice does no harm: the later machine takes over the entry, because it has the same client name. */
    private static void boot(String name) throws IOException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        new ProcessBuilder(java, "-cp", System.getProperty("java.class.path"), Fleet.class.getName(), "machine", name)
                .inheritIO()
                .start();
    }
}
