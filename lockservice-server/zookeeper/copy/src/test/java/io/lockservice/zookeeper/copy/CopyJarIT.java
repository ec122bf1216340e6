package io.lockservice.zookeeper.copy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.process.Notices;
import io.lockservice.process.Programs;
import io.lockservice.server.FreePorts;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What only the runnable jar shows. */
class CopyJarIT {
    private static final String JAR = "target/lockservice-zookeeper-copy.jar";

    @Test
    void itKeepsTheLicencesOfItsLibraries() throws IOException {
        Notices.assertKeptIn(JAR);
    }

    /** The reason comes from the log of ZooKeeper's client, whose logger and socket are found by name. */
    @Test
    void itSaysWhyItCannotConnect() throws IOException, InterruptedException {
        String nobody = "127.0.0.1:" + FreePorts.take(1).get(0);
        Programs.Result result =
                Programs.run(List.of(Programs.ofJdk("java"), "-XX:TieredStopAtLevel=1", "-jar", JAR, nobody, nobody));
        assertEquals(1, result.status(), result.output());
        assertTrue(
                result.output().contains("Cannot connect to the source " + nobody + ": ConnectException"),
                result.output());
    }
}
