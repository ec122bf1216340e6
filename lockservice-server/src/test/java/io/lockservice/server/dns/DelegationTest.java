package io.lockservice.server.dns;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.process.Programs;
import io.lockservice.process.RunningProgram;
import io.lockservice.process.Waiting;
import io.lockservice.server.Main;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Unbound follows a delegation to a replica. A delegation cannot name a port, so both run in a network namespace of their own. */
@Tag("programs")
final class DelegationTest {
    private static final String ZONE = "sd.example.com.";

    @TempDir
    Path directory = Path.of("");

    @Test
    void unboundFollowsADelegationWithAndWithoutQnameMinimisation() throws Exception {
        Programs.require("unbound", "unbound");
        Programs.require("dig", "bind9-dnsutils");
        try (RunningProgram network =
                start(List.of("unshare", "--net", "sh", "-c", "ip link set lo up && echo isolated && exec cat"))) {
            network.awaitLine("isolated");
            try (RunningProgram replica = start(inside(network, replica()))) {
                register(network);
                for (String minimises : List.of("yes", "no")) {
                    try (RunningProgram resolver = start(inside(network, unbound(minimises)))) {
                        resolver.await("start of service");
                        checkNames(network);
                        // From here on, the resolver has the cell's NS records instead of the parent's.
                        assertEquals("ns-127-0-0-2." + ZONE, resolve(network, "", "NS"));
                        assertEquals("10.1.0.1", resolve(network, "blue.tag.web.service.", "A"));
                        resolver.await("sending query: blue.tag.web");
                        assertEquals(
                                minimises.equals("no"),
                                resolver.all("sending query: (service.sd)").isEmpty());
                    }
                }
                assertEquals(List.of(), replica.all("(a DNS query failed)"));
            }
        }
    }

    private static void checkNames(RunningProgram network) throws Exception {
        for (String name : List.of("v1.2.web", "blue.web", "a.instance.web", "web")) {
            assertEquals("10.1.0.1", resolve(network, name + ".service.", "A"), name);
        }
        for (String name : List.of("_web._tcp.service.", "_web._blue.service.", "_web._tcp.")) {
            assertEquals("0 1 80 a.instance.web.service." + ZONE, resolve(network, name, "SRV"), name);
        }
        assertTrue(resolve(network, "", "SOA").startsWith("ns-127-0-0-2." + ZONE));
        assertTrue(
                run(network, "dig", "@127.0.0.1", "web.service." + ZONE, "AAAA").contains("status: NOERROR"));
        assertTrue(run(network, "dig", "@127.0.0.1", "mail.service." + ZONE).contains("status: NXDOMAIN"));
    }

    private List<String> replica() throws IOException {
        Path config = Files.writeString(directory.resolve("cell.yaml"), """
                cell: test
                replicas: [{id: 1, host: 127.0.0.2, bus: 7401, http: 7301, dns: 53}]
                dns: {zones: [sd.example.com], ttlMs: 600000}
                """);
        List<String> command = new ArrayList<>(Programs.java(Main.class));
        command.addAll(List.of("--config", config.toString(), "--replica", "1", "--data", directory + "/data"));
        return command;
    }

    private static void register(RunningProgram network) throws Exception {
        String api = "http://127.0.0.2:7301/v1/";
        String opened = Waiting.until(
                "a session",
                () -> run(network, "curl", "-sf", "--noproxy", "*", api + "sessions", "--json", "{\"leaseMs\":600000}"),
                reply -> !reply.isEmpty());
        String session = "Lockservice-Session: " + new JsonObject(opened).getString("session");
        String instance = "{\"address\":\"10.1.0.1\",\"port\":80,\"tags\":[\"blue\",\"v1.2\"]}";
        run(network, "curl", "--noproxy", "*", "-XPUT", api + "services/web/a", "-H", session, "--json", instance);
        Waiting.until(
                "the replica answers",
                () -> run(network, "dig", "@127.0.0.2", "+short", "web.service." + ZONE),
                "10.1.0.1"::equals);
    }

    /** The resolver knows only a root zone. In the strict mode, it gives up at a wrong NXDOMAIN. */
    private List<String> unbound(String minimises) throws IOException {
        Files.writeString(directory.resolve("root.zone"), """
                . 600 SOA root. hostmaster.root. 1 600 600 600 600
                . 600 NS root.
                root. 600 A 127.0.0.3
                sd.example.com. 600 NS ns-127-0-0-2.sd.example.com.
                ns-127-0-0-2.sd.example.com. 600 A 127.0.0.2
                """);
        Files.writeString(directory.resolve("root.hints"), ". 600 NS root.\nroot. 600 A 127.0.0.3\n");
        Path config = Files.writeString(directory.resolve("unbound.conf"), """
                server:
                    interface: 127.0.0.1
                    directory: "%s"
                    chroot: ""
                    username: ""
                    pidfile: ""
                    use-syslog: no
                    verbosity: 3
                    module-config: iterator
                    root-hints: root.hints
                    do-not-query-localhost: no
                    use-caps-for-id: yes
                    qname-minimisation: %s
                    qname-minimisation-strict: yes
                auth-zone:
                    name: "."
                    zonefile: root.zone
                    for-downstream: no
                """.formatted(directory, minimises));
        return List.of("unbound", "-d", "-c", config.toString());
    }

    private static String resolve(RunningProgram network, String labels, String type) throws Exception {
        return run(network, "dig", "@127.0.0.1", "+short", "+timeout=60", labels + ZONE, type);
    }

    private static String run(RunningProgram network, String... command) throws Exception {
        return Programs.run(inside(network, List.of(command))).output().strip();
    }

    private static List<String> inside(RunningProgram network, List<String> command) {
        return Stream.concat(
                        Stream.of(
                                "nsenter",
                                "--net",
                                "--target=" + network.process().pid()),
                        command.stream())
                .toList();
    }

    private static RunningProgram start(List<String> command) throws IOException {
        return new RunningProgram(new ProcessBuilder(command).redirectErrorStream(true));
    }
}
