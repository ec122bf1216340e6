package io.lockservice.zookeeper;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.process.Kdc;
import io.lockservice.process.Programs;
import io.lockservice.zookeeper.SecuredServers.Ports;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.proto.GetSASLRequest;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** ZooKeeper's client logs in with tickets of a real KDC, at a cell and at a real ZooKeeper. Both are set up as for HBase. */
@Tag("zookeeper")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class KerberosTest {
    private static final String SERVICE = "zookeeper/localhost@EXAMPLE.TEST";
    private static final String KRB5_CONF = "java.security.krb5.conf";

    @TempDir
    static Path directory;

    private static Kdc kdc;
    private static Path serviceKeys;
    private static Path clientKeys;
    private static SecuredServers servers;

    @BeforeAll
    static void start() throws Exception {
        kdc = new Kdc(directory.resolve("kdc"), "EXAMPLE.TEST");
        serviceKeys = kdc.add(SERVICE, "zookeeper.keytab");
        clientKeys = kdc.add("hbase/host1", "clients.keytab");
        kdc.add("hbase/host2", "clients.keytab");
        kdc.add("eve", "clients.keytab");
        System.setProperty(KRB5_CONF, kdc.configuration().toString());
        servers = new SecuredServers(
                directory,
                Files.writeString(directory.resolve("zookeeper.jaas"), jaas(SERVICE)),
                "requireCertificate: false, kerberos: {removeHostFromPrincipal: true, removeRealmFromPrincipal: true}",
                "-D" + KRB5_CONF + "=" + kdc.configuration(),
                "-Dzookeeper.kerberos.removeHostFromPrincipal=true",
                "-Dzookeeper.kerberos.removeRealmFromPrincipal=true");
    }

    private static String jaas(String principal) {
        return "Server { com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true storeKey=true useTicketCache=false"
                + " keyTab=\"" + serviceKeys + "\" principal=\"" + principal + "\"; };";
    }

    @AfterAll
    static void stop() {
        System.clearProperty(KRB5_CONF);
        kdc.close();
        servers.close();
    }

    private static Listening as(String principal, String server, ZKClientConfig config) throws IOException {
        config.setProperty("zookeeper.server.principal", SERVICE);
        Map<String, String> options = Map.of(
                "useKeyTab",
                "true",
                "keyTab",
                clientKeys.toString(),
                "principal",
                principal,
                "refreshKrb5Config",
                "true");
        return new Listening(
                new String[] {server}, servers.sasl(config, "com.sun.security.auth.module.Krb5LoginModule", options));
    }

    private static Listening as(String principal, Ports server) throws IOException {
        return as(principal, server.plain(), new ZKClientConfig());
    }

    @Test
    void theHostsOfOneServiceShareItsZnodes() throws Exception {
        List<String> seen = servers.same(server -> {
            try (Listening first = as("hbase/host1", server);
                    Listening second = as("hbase/host2", server.tls(), servers.tls(null));
                    Listening eve = as("eve", server)) {
                first.client().create("/hbase", null, Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);
                second.client().setData("/hbase", new byte[1], 0);
                assertThrows(
                        KeeperException.NoAuthException.class,
                        () -> eve.client().getData("/hbase", false, null));
                return List.of(
                        second.client().getACL("/hbase", null).get(0).getId().getId(),
                        LoginsTest.whoAmI(eve).toString());
            }
        });
        assertEquals(List.of("hbase", "[ip:127.0.0.1, sasl:eve]"), seen);
    }

    @Test
    void aPasswordOrAMalformedTicketIsRefusedAtOnce() throws Exception {
        for (byte[] token : List.of(new byte[0], new byte[] {0x60, 3, 6, 1, 1})) {
            assertEquals(Code.AUTHFAILED, servers.same(server -> {
                try (Wire wire = Wire.open(server.plain(), 60_000)) {
                    return wire.call(OpCode.sasl, new GetSASLRequest(token)).code();
                }
            }));
        }
        servers.awaitLog("its Kerberos login has failed");
    }

    @Test
    void aTokenThatWouldKeepAWorkerBusyIsNotParsed() throws Exception {
        int depth = 200_000;
        ByteBuffer token =
                ByteBuffer.allocate(6 + 4 * depth).putShort((short) 0x6084).putInt(4 * depth);
        for (int i = 0; i < depth; i++) {
            token.putShort((short) 0x3080);
        }
        // The log limits its lines to three for each principal, and only two other logins fail before this one.
        try (Wire wire = Wire.open(servers.cell.plain(), 60_000)) {
            assertEquals(
                    Code.AUTHFAILED,
                    wire.call(OpCode.sasl, new GetSASLRequest(token.array())).code());
        }
        servers.awaitLog("its token is malformed");
    }

    @Test
    void aKeytabWithoutTheKeyStopsTheStart() throws Exception {
        Path jaas = Files.writeString(directory.resolve("other.jaas"), jaas("zookeeper/other@EXAMPLE.TEST"));
        Path config = Files.writeString(
                directory.resolve("other.yaml"),
                "cell: a\nreplicas: [{id: 1, host: 127.0.0.1, bus: 1, http: 2, zookeeper: 3}]\nzookeeper: {jaasFile: '"
                        + jaas + "'}");
        Programs.Result result = servers.processes.run("check", "--config", config.toString(), "--replica", "1");
        assertEquals(1, result.status());
        assertTrue(result.output().contains("has no key of zookeeper/other@EXAMPLE.TEST"), result.output());
    }

    /** The last test, because the real ZooKeeper shares the keytab. */
    @Test
    @Order(Integer.MAX_VALUE)
    void aNewKeyCountsOnceItIsInTheKeytab() throws Exception {
        Path next = Files.copy(serviceKeys, directory.resolve("next.keytab"));
        kdc.administer("ktadd", "-k", next.toString(), SERVICE);
        try (Listening early = as("eve", servers.cell)) {
            assertFalse(early.await("AuthFailed").contains("Disconnected"));
        }
        Files.move(next, serviceKeys, StandardCopyOption.ATOMIC_MOVE);
        try (Listening late = as("eve", servers.cell)) {
            assertTrue(LoginsTest.whoAmI(late).contains("sasl:eve"));
        }
    }
}
