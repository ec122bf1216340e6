package io.lockservice.programs;

import static org.apache.zookeeper.CreateMode.PERSISTENT;
import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.process.Programs;
import io.lockservice.process.Waiting;
import io.lockservice.programs.Ensemble.Security;
import io.lockservice.programs.SecuredKafka.User;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.zookeeper.KeeperException.NoAuthException;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.CsvSource;

/** Kafka with {@code zookeeper.set.acl=true} works on a cell, keeps others away from its znodes, and can move. */
@ParameterizedClass
@CsvSource({"SASL, /kafka", "TLS, ''"})
final class SecuredKafkaTest {
    private static final User ALICE = new User("alice", "first");
    private static final String TOPIC = "orders";
    private static final String GROUP = "billing";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory = Path.of("");

    private final Security security;
    private final String chroot;

    SecuredKafkaTest(Security security, String chroot) {
        this.security = security;
        this.chroot = chroot;
    }

    @BeforeEach
    void makeCertificates() throws Exception {
        if (security == Security.TLS) {
            new Credentials(directory).makeCertificates();
        }
    }

    @Test
    void beginsOnACell() throws Exception {
        try (Ensemble cell = Ensemble.underTest(directory, security);
                SecuredKafka kafka = new SecuredKafka(directory, security, chroot)) {
            cell.start();
            startAndUse(kafka, cell);
            assertProtected(cell);
        }
    }

    @Test
    void movesFromZooKeeperToACellAndBack() throws Exception {
        try (Ensemble zooKeeper = new RealZooKeeper(directory, "zookeeper", security);
                Ensemble cell = new CellEnsemble(directory, security);
                SecuredKafka kafka = new SecuredKafka(directory, security, chroot)) {
            zooKeeper.start();
            cell.start();
            takeZxids(zooKeeper);
            startAndUse(kafka, zooKeeper);

            move(kafka, zooKeeper, cell, "there", List.of());
            try (Znodes left = login(zooKeeper, "kafka");
                    Znodes now = login(cell, "kafka")) {
                long leftAt = left.stat(chroot + "/brokers/ids").getPzxid();
                long epoch = now.stat(chroot + "/brokers/ids/1").getCzxid();
                assertTrue(epoch > leftAt, "the broker's epoch, which is a zxid, is above ZooKeeper's zxids");
            }
            // ZooKeeper still has the tree that Kafka has left.
            move(kafka, cell, zooKeeper, "back", List.of("--overwrite"));

            assertEquals(List.of("first", "there", "back"), kafka.consume(ALICE, "newcomers", TOPIC));
        }
    }

    /** Takes more than the cell will, so that the cell's zxids do not pass ZooKeeper's by themselves. */
    private static void takeZxids(Ensemble zooKeeper) throws Exception {
        try (Znodes znodes = Znodes.withoutLogin(zooKeeper.plainConnectString())) {
            for (int i = 0; i < 2_000; i++) {
                znodes.client().delete("/absent", -1, (status, path, context) -> {}, null);
            }
            // Its reply comes last.
            znodes.stat("/");
        }
    }

    private static void startAndUse(SecuredKafka kafka, Ensemble ensemble) throws Exception {
        kafka.start(ensemble);
        kafka.setPassword(ALICE);
        kafka.createTopic(TOPIC);
        kafka.send(ALICE, TOPIC, "first");
        assertEquals(List.of("first"), kafka.consume(ALICE, GROUP, TOPIC));
    }

    /** Follows the manual. Kafka creates, changes and deletes znodes between the first copy and the last one. */
    private void move(SecuredKafka kafka, Ensemble source, Ensemble target, String name, List<String> options)
            throws Exception {
        User leaving = new User("leaving-" + name, "secret");
        User before = new User("changing-" + name, "before");
        User after = new User(before.name(), "after");
        kafka.setPassword(leaving);
        kafka.setPassword(before);
        kafka.createTopic("early-" + name);

        Path settings = kafka.serverProperties();
        copy(settings, source, target, options, "--dry-run");
        copy(settings, source, target, options);
        assertProtected(target);

        kafka.deleteUser(leaving);
        copy(settings, source, target, options);
        kafka.setPassword(after);
        kafka.deleteTopic("early-" + name);
        kafka.createTopic("late-" + name);
        kafka.send(ALICE, TOPIC, name);
        String clusterId = kafka.clusterId();
        Map<String, Uuid> topics = kafka.topics();
        Set<String> users = kafka.users();

        kafka.stop();
        String report = copy(settings, source, target, options, "--final");
        assertTrue(report.contains("Both trees are equal"), report);
        kafka.start(target);

        assertEquals(clusterId, kafka.clusterId());
        // The broker hears of its controller before it hears of its topics.
        Waiting.await("the broker has its topics")
                .ignoreExceptions()
                .untilAsserted(() -> assertEquals(topics, kafka.topics()));
        assertEquals(users, kafka.users());
        assertEquals(List.of(name), kafka.consume(ALICE, GROUP, TOPIC), "the messages after the group's offset");
        assertTrue(kafka.admits(after), "the new password");
        assertFalse(kafka.admits(before), "the old password");
        assertFalse(kafka.admits(leaving), "the deleted user");
        kafka.send(after, "late-" + name, "moved");
        assertEquals(List.of("moved"), kafka.consume(after, GROUP, "late-" + name));
        assertProtected(target);
    }

    /** With SASL the copy logs in as the superuser. With TLS it takes the broker's settings, and so its certificate. */
    private String copy(Path settings, Ensemble source, Ensemble target, List<String> options, String... mode)
            throws Exception {
        List<String> command = new ArrayList<>(List.of(Programs.ofJdk("java"), "-jar", System.getProperty("copy.jar")));
        command.addAll(List.of(mode));
        command.addAll(options);
        for (String side : List.of("--source", "--target")) {
            command.addAll(
                    security == Security.SASL
                            ? List.of(
                                    side + "-jaas",
                                    new Credentials(directory)
                                            .clientJaas("admin")
                                            .toString())
                            : List.of(side + "-config", settings.toString()));
        }
        command.addAll(List.of(source.connectString(), target.connectString()));
        if (!chroot.isEmpty()) {
            command.add(chroot);
        }
        Programs.Result result = Programs.run(command);
        assertEquals(0, result.status(), result.output());
        return result.output();
    }

    private Znodes login(Ensemble ensemble, String user) throws Exception {
        Credentials credentials = new Credentials(directory);
        return security == Security.SASL
                ? Znodes.withPassword(ensemble.connectString(), credentials, user)
                : Znodes.withCertificate(ensemble.connectString(), credentials, user);
    }

    private void assertProtected(Ensemble ensemble) throws Exception {
        try (Znodes owner = login(ensemble, "kafka")) {
            // The broker may delete a znode while this client walks the tree.
            Waiting.await("the znodes have Kafka's ACLs").ignoreExceptions().untilAsserted(() -> {
                Map<String, Set<String>> acls = owner.acls(chroot.isEmpty() ? "/" : chroot);
                assertTrue(acls.containsKey(chroot + "/config/users/alice"), acls::toString);
                acls.keySet().removeIf(path -> path.equals("/") || path.startsWith("/zookeeper"));
                acls.forEach((path, acl) -> assertEquals(kafkasAcl(path.substring(chroot.length())), acl, path));
            });
        }
        try (Znodes other = login(ensemble, "other");
                Znodes stranger = Znodes.withoutLogin(ensemble.plainConnectString())) {
            assertKeptOut(other.client());
            assertKeptOut(stranger.client());
        }
    }

    /** Kafka lets everybody read all but its secrets. It leaves {@code /consumers} open for its oldest clients. */
    private Set<String> kafkasAcl(String path) {
        String owner = security == Security.SASL ? "sasl:kafka:cdrwa" : "x509:CN=kafka:cdrwa";
        if (path.matches("/(config/users|config/brokers|delegation_token/tokens).*")) {
            return Set.of(owner);
        }
        return path.equals("/consumers") ? Set.of("world:anyone:cdrwa") : Set.of(owner, "world:anyone:r");
    }

    private void assertKeptOut(ZooKeeper client) throws Exception {
        String topic = chroot + "/brokers/topics/" + TOPIC;
        String secret = chroot + "/config/users/alice";
        byte[] data = client.getData(topic, false, null);
        assertTrue(data.length > 0);

        assertThrows(NoAuthException.class, () -> client.setData(topic, data, -1));
        assertThrows(NoAuthException.class, () -> client.setACL(topic, OPEN_ACL_UNSAFE, -1));
        assertThrows(NoAuthException.class, () -> client.delete(topic + "/partitions/0/state", -1));
        assertThrows(
                NoAuthException.class,
                () -> client.create(chroot + "/admin/delete_topics/" + TOPIC, data, OPEN_ACL_UNSAFE, PERSISTENT));
        assertThrows(NoAuthException.class, () -> client.getData(secret, false, null));
        assertThrows(NoAuthException.class, () -> client.getACL(secret, null));
        assertThrows(NoAuthException.class, () -> client.setACL(secret, OPEN_ACL_UNSAFE, -1));
        assertThrows(NoAuthException.class, () -> client.getChildren(chroot + "/config/users", false));
    }
}
