package io.lockservice.programs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.process.Programs;
import io.lockservice.process.RunningProgram;
import io.lockservice.process.Waiting;
import io.lockservice.programs.Ensemble.Security;
import io.lockservice.server.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Dubbo has a cell as its registry. All its settings are the defaults, except for addresses and ports. */
final class DubboTest {
    private static final String SERVICE = "/dubbo/io.lockservice.programs.DubboNode%24Greeter";

    private final List<RunningProgram> nodes = new ArrayList<>();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory = Path.of("");

    @Test
    void aConsumerFollowsItsProviders() throws Exception {
        List<Integer> ports = FreePorts.take(2).stream().sorted().toList();
        int first = ports.get(0);
        int second = ports.get(1);
        try (Ensemble cell = Ensemble.underTest(directory, Security.NONE)) {
            cell.start();
            RunningProgram firstProvider = start(cell, "provider-1", Integer.toString(first));
            RunningProgram consumer = start(cell, "consumer");
            awaitCall(consumer, List.of(first), first + " greets you");
            try (Znodes znodes = Znodes.withoutLogin(cell.connectString())) {
                // By default a provider registers both ways. In the older one, its whole URL is the name of a znode.
                List<String> urls = znodes.client().getChildren(SERVICE + "/providers", false);
                assertEquals(1, urls.size());
                assertTrue(urls.get(0).length() > 255, urls::toString);
                assertEquals(
                        List.of("provider.test:" + first), znodes.client().getChildren("/services/provider", false));
            }

            RunningProgram secondProvider = start(cell, "provider-2", Integer.toString(second));
            awaitCall(consumer, List.of(first, second), second + " greets you");

            // This one leaves when its session ends.
            firstProvider.kill();
            awaitCall(consumer, List.of(second), second + " greets you");

            // This one deletes its znodes.
            secondProvider.signal("TERM");
            awaitCall(consumer, List.of(), "no answer");
        }
    }

    @AfterEach
    void killNodes() {
        nodes.forEach(RunningProgram::kill);
    }

    private static void awaitCall(RunningProgram consumer, List<Integer> providers, String answer) {
        Waiting.await("the consumer knows " + providers).ignoreExceptions().untilAsserted(() -> {
            consumer.type("you");
            assertEquals(providers + ": " + answer, consumer.await("^knows (.*)"));
        });
    }

    private RunningProgram start(Ensemble cell, String name, String... arguments) throws Exception {
        Path home = Files.createDirectories(directory.resolve(name));
        // Dubbo listens at all addresses if it is told 127.0.0.1 or localhost, but not for another name of that
        // address.
        Path hosts = Files.writeString(home.resolve("hosts"), "127.0.0.1 localhost provider.test\n");
        List<String> options = new ArrayList<>(Processes.JVM_OPTIONS);
        options.addAll(List.of(
                "-Duser.home=" + home,
                "-Djdk.net.hosts.file=" + hosts,
                "-DDUBBO_IP_TO_BIND=provider.test",
                "-Ddubbo.application.qos-host=127.0.0.1",
                "-Ddubbo.application.qos-port=" + FreePorts.take(1).get(0)));
        // The class is compiled only in the profile that runs these tests.
        List<String> command =
                Programs.java(Class.forName("io.lockservice.programs.DubboNode"), Processes.CLASS_PATH, options);
        command.add("zookeeper://" + cell.connectString().replaceFirst(",", "?backup="));
        command.addAll(List.of(arguments));
        RunningProgram node = new RunningProgram(new ProcessBuilder(command)
                .directory(home.toFile())
                .redirectError(home.resolve("log").toFile()));
        nodes.add(node);
        node.awaitLine("started");
        return node;
    }
}
