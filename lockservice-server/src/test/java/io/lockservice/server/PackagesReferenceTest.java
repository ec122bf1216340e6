package io.lockservice.server;

import static io.lockservice.reference.ReferencePage.ROOT;
import static io.lockservice.reference.ReferencePage.findAll;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.reference.ReferencePage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Generates the layers in {@code docs/changing/architecture.md} from the top-level packages, and checks them against the imports. */
final class PackagesReferenceTest {
    /** {@code packages} is a regular expression for the first word after the module's root package. The root itself has an empty one. */
    private record Layer(String title, String packages) {}

    @Test
    void core() throws IOException {
        expect(
                "lockservice-core",
                "io.lockservice",
                new Layer("The replica", "replica"),
                new Layer("Duties around the state", "leader|gateway|checkpoint"),
                new Layer("The state machine", "cell"),
                new Layer("Consensus", "paxos|bootstrap|transfer|digest|log"),
                new Layer("Requests and replies", "api|request|share|tolerance"),
                new Layer("Basics of the core", "check|collect|credentials|settings|signal|text|wire"));
    }

    @Test
    void server() throws IOException {
        expect(
                "lockservice-server",
                "io.lockservice.server",
                new Layer("The program", "|metrics"),
                new Layer("Ports", "http|zookeeper|dns|bus"),
                new Layer("Services behind the ports", "admission|security|registry|checks"),
                new Layer("The disk", "backup|recovery|storage"),
                new Layer("The driver of the core", "driver"),
                new Layer("Basics of the server", "config|logging|networks|sockets|tls"));
    }

    @Test
    void client() throws IOException {
        expect(
                "lockservice-client",
                "io.lockservice.client",
                new Layer(
                        "Adapters and test support",
                        "shedlock|metrics|spring|springcloud|stork|grpc|vertx|testkit|certs"),
                new Layer("The implementation of LockService", "service"),
                new Layer(
                        "Recipes",
                        "coordination|registry|threadlock|fencing|internal\\.election|internal\\.job|internal\\.shard"),
                new Layer("Locks and files", "lock|internal\\.lock|node|txn|watch|history"),
                new Layer("Client and sessions", "|engine|calls|time|internal(?!\\.election|\\.job|\\.shard|\\.lock)"),
                new Layer("Transport and basics", "transport|protocol|credentials|observe|internal\\.log"));
    }

    /** The layers are given from the top down. */
    private static void expect(String module, String root, Layer... layers) throws IOException {
        Map<Integer, Set<String>> namesByLayer = new TreeMap<>();
        for (Path file : ReferencePage.sources(module)) {
            String source = Files.readString(file);
            String name = findAll("(?m)^package " + root + "\\.?(.*);", source).get(0);
            int layer = layerOf(name, layers);
            for (String used : findAll("import (?:static )?" + root + "\\.([a-z0-9.]*)[A-Z]", source)) {
                assertTrue(
                        layerOf(used, layers) >= layer,
                        () -> ROOT.relativize(file) + " imports from a higher layer: " + used);
            }
            boolean isListed = !name.contains(".") || name.matches(layers[layer].packages());
            if (isListed && file.endsWith("package-info.java")) {
                namesByLayer
                        .computeIfAbsent(layer, first -> new TreeSet<>())
                        .add(name.isEmpty() ? "the root package" : "`" + name + "`");
            }
        }
        StringBuilder text =
                new StringBuilder("| layer of `" + module + "` | packages in `" + root + "` |\n| --- | --- |\n");
        namesByLayer.forEach((layer, names) ->
                text.append("| " + layers[layer].title() + " | " + String.join(", ", names) + " |\n"));
        new ReferencePage("../changing/architecture.md").expect(module, text);
    }

    /** Returns the index of the lowest layer that names the package or a package around it. */
    private static int layerOf(String name, Layer... layers) {
        return IntStream.range(0, layers.length)
                .filter(index -> name.matches("(" + layers[index].packages() + ")(\\..*)?"))
                .max()
                .orElseThrow(() -> new AssertionError("add the package " + name + " to a layer of this test"));
    }
}
