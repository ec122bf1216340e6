package io.lockservice.zookeeper.copy;

import static io.lockservice.zookeeper.copy.Clients.copy;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.server.FreePorts;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.zookeeper.client.ZKClientConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Bad input is refused before the first connection. */
class CommandLineTest {
    private static final String NOBODY = "127.0.0.1:" + FreePorts.take(1).get(0);

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            zk1                  | /      | zk1:2181          | /
            zk1:1, zk2:2/kafka/  | /      | zk1:1,zk2:2       | /kafka
            [::1]:5/a            | /b/c/  | [::1]:5           | /a/b/c
            zk1:1/               | /b     | zk1:1             | /b
            zk1:1/a              | /zookeeper | zk1:1         | /a/zookeeper
            """)
    void anAddressHasServersAndATop(String connectString, String path, String servers, String top) {
        Address address = Address.parse(connectString, path);
        assertEquals(servers, address.connectString());
        assertEquals(top, address.top());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            http://zk1:2181 | /                | is no connect string
            zk1:port        | /                | is no connect string
            zk1:70000       | /                | is no connect string
            zk1,            | /                | is no connect string
            /app            | /                | is no connect string
            zk1             | app              | is no path
            zk1             | ''               | is no path
            zk1             | /gr\uFFFDn      | the locale
            zk1             | /a//b            | is no path
            zk1             | /zookeeper/quota | belongs to the server
            zk1/zookeeper   | /                | belongs to the server
            """)
    void aWrongAddressIsExplained(String connectString, String path, String words) {
        String message = String.valueOf(assertThrows(Failure.class, () -> Address.parse(connectString, path))
                .getMessage());
        assertTrue(message.contains(words), message);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --source-digest | hunter2                         | one user:password
            --target-digest | ''                              | one user:password
            --source-config | ssl.keyStore.password=hunter2   | no key that begins with
            --target-config | zookeeper.ssl.client.enable=yes | must be true or false
            --source-config | zookeeper.ssl.keystore.location=/no/such/file | a file that can be read
            --source-jaas   | \uFEFFClient { a required; };  | byte order mark
            --source-jaas   | KafkaServer { a required; };    | has no section Client
            --target-jaas   | Client { a                      | can be read as a JAAS file
            --target-jaas   | C { a required p="${hunter2}"; }; | can be read as a JAAS file
            """)
    void aWrongFileIsExplained(String option, String content, String words, @TempDir Path directory)
            throws IOException {
        Path file = Files.writeString(directory.resolve("file"), content);
        assertFalse(copy(option, file.toString(), NOBODY, NOBODY)
                .is(2, words)
                .output()
                .contains("hunter2"));
    }

    @Test
    void aPasswordInThePlaceOfAFileIsNotPrinted() {
        assertFalse(copy("--source-digest", "me:hunter2", NOBODY, NOBODY)
                .is(2, "must name a file")
                .output()
                .contains("hunter2"));
    }

    @ParameterizedTest
    @CsvSource({"UTF-16, is UTF-16 text", "ISO-8859-1, Latin-1"})
    void anotherEncodingIsNamed(String charset, String named, @TempDir Path directory) throws IOException {
        Path digests = Files.writeString(directory.resolve("digests"), "a:grün", Charset.forName(charset));
        Failure refused =
                assertThrows(Failure.class, () -> new ClientSettings("source", null, null, digests, Map.of()));
        assertTrue(String.valueOf(refused.getMessage()).contains(named), refused::toString);
    }

    @ParameterizedTest
    @CsvSource({"UTF-8,''", "UTF-8,\uFEFF"})
    void filesAreReadAsEditorsSaveThem(String charset, String mark, @TempDir Path directory) throws IOException {
        Path properties = Files.writeString(
                directory.resolve("properties"),
                mark
                        + "zookeeper.ssl.client.enable = true \r\nzookeeper.ssl.keystore.password=grün\r\nzookeeper.ssl.endpoint.identification.algorithm=\r\n",
                Charset.forName(charset));
        Path digests =
                Files.writeString(directory.resolve("digests"), mark + "a:grün\r\n\r\nb:c:d", Charset.forName(charset));
        ClientSettings settings = new ClientSettings("source", properties, null, digests, Map.of());
        assertEquals(List.of("a:grün", "b:c:d"), settings.digests());
        assertTrue(settings.config().getBoolean(ZKClientConfig.SECURE_CLIENT));
        assertEquals("grün", settings.config().getProperty("zookeeper.ssl.keyStore.password"));
        assertEquals("false", settings.config().getProperty("zookeeper.ssl.hostnameVerification"));
    }
}
