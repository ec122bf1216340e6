package io.lockservice.server.zookeeper.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.server.config.CellConfig;
import io.lockservice.server.config.ConfigException;
import io.lockservice.server.config.ZooKeeperLogins;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import javax.security.auth.Subject;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.util.DefaultLocale;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@DefaultLocale("en") // The JDK writes numbers by the locale, which the server's Main fixes.
class JaasFileTest {
    @TempDir
    Path directory;

    @Test
    void thePasswordsOfAnyModuleInTheSectionServerCount() throws IOException {
        Path file = Files.writeString(directory.resolve("server.jaas"), """
                /* Kafka's guides name their own module. */
                Server {
                  org.apache.kafka.common.security.plain.PlainLoginModule required username="a" password="b" user_kafka="gehe;m ä";
                  org.apache.zookeeper.server.auth.DigestLoginModule optional user_solr=secret;
                };
                QuorumServer { org.apache.zookeeper.server.auth.DigestLoginModule required user_peer="secret"; };
                """.replace("\n", "\r\n"));
        JaasFile jaas = new JaasFile(file, Files.readAllBytes(file));
        assertEquals("gehe;m ä", jaas.passwordOf("kafka"));
        assertEquals("secret", jaas.passwordOf("solr"));
        assertNull(jaas.passwordOf("a"));
        assertNull(jaas.passwordOf("peer"));
        assertNull(jaas.kerberos());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "''                                                    | has no section Server",
                "Client { a.B required password=\"hush\"; };           | has no section Server",
                "Server { a.B required password=\"hush\"; };           | lets nobody log in",
                "Server {~ a.B required user_a \"hush\"; };            | has a mistake at or before line 2",
                "Server { a.B hush; };                                 | has a mistake",
                "Server { a.B required user_a=\"${hush}\"; };          | has a mistake",
                "Server { a.B required user_a=\"hush\"                 | has a mistake",
                "\uFEFFServer { a.B required user_a=\"hush\"; };       | without a byte order mark",
                "Server { a.Krb5LoginModule required useTicketCache=true; };                      | needs options such as keyTab",
                "Server { a.Krb5LoginModule required keyTab=none principal=\"zookeeper/a@B\"; };  | none is missing",
                "Server { a.Krb5LoginModule required keyTab=\"1.jaas\" principal=\"zk/a@B\"; };   | has no key of zk/a@B"
            })
    void aFileThatCannotBeUsedStopsTheStartAndShowsNoPassword(String text, String expected) throws IOException {
        Path file = Files.writeString(directory.resolve("1.jaas"), text.replace('~', '\n'));
        ZooKeeperLogins rules =
                new ZooKeeperLogins(null, true, directory.resolve("{id}.jaas"), false, Set.of(), false, false);
        ConfigException wrong = assertThrows(
                ConfigException.class, () -> new LoginRules(rules, new CellConfig.Member(1, "a", "a", 1, 2, 0, 3)));
        String message = String.valueOf(wrong.getMessage());
        assertTrue(message.startsWith(file + ": zookeeper.jaasFile: ") && message.contains(expected), message);
        assertFalse(message.contains("hush"), message);
        assertNull(wrong.getCause());
    }

    @ParameterizedTest
    @CsvSource({
        "hbase/a@HERE,   false, false, hbase/a@HERE",
        "hbase/a@HERE,   true,  false, hbase@HERE",
        "hbase/a@HERE,   false, true,  hbase/a",
        "hbase/a@HERE,   true,  true,  hbase",
        "ann@HERE,       false, true,  ann",
        "hbase/a@THERE,  true,  true,  hbase/a@THERE",
        "hbase/a/b@HERE, true,  true,  hbase/a/b@HERE"
    })
    void onlyPrincipalsOfTheDefaultRealmGetShortNames(
            String principal, boolean removesHost, boolean removesRealm, String name) {
        assertEquals(
                name,
                new KerberosService(new Subject(), "zookeeper", "HERE").nameOf(principal, removesHost, removesRealm));
    }
}
