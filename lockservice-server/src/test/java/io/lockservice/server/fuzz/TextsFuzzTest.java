package io.lockservice.server.fuzz;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.lockservice.api.Content;
import io.lockservice.api.HandleId;
import io.lockservice.api.Name;
import io.lockservice.api.PercentText;
import io.lockservice.api.ProblemException;
import io.lockservice.api.Sequencer;
import io.lockservice.api.StaticToken;
import io.lockservice.server.config.CellConfig;
import io.lockservice.server.config.ConfigException;
import io.lockservice.server.config.ConfigFile;
import io.lockservice.server.http.json.JsonFields;
import io.lockservice.server.registry.ServiceInstance;
import io.lockservice.text.HostAddress;
import io.lockservice.text.SavedText;
import io.lockservice.text.WholeNumber;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What people and programs write: names, numbers, JSON, the configuration. */
@Tag("long")
class TextsFuzzTest {
    private static final int INPUTS = 5_000;

    @Test
    void names() {
        fuzz(List.of("/ls/local/app/leader", "/ls/paris", "/ls/paris/a b/é/😀"), ProblemException.class, text -> {
            Name name = Name.parse(text, "paris");
            assertEquals(name, Name.parse(name.path(), "paris"));
            assertFalse(name.path().contains("/../") || name.path().endsWith("/"), name.path());
        });
    }

    @Test
    void percentEncodedTexts() {
        fuzz(List.of("/a%20b/%C3%A9", "plain", "%F0%9F%98%80"), ProblemException.class, text -> {
            String decoded = PercentText.decode(text);
            assertEquals(decoded, PercentText.decode(PercentText.encode(decoded)));
        });
    }

    @Test
    void sequencers() {
        fuzz(
                List.of("x-6-1-2:/ls/local/app/primary", "s-1-22-333:/ls/paris/%C3%A9"),
                NoSuchElementException.class,
                text -> {
                    Sequencer sequencer = Sequencer.parse(text).orElseThrow();
                    assertEquals(
                            sequencer, Sequencer.parse(sequencer.toString()).orElseThrow());
                });
    }

    @Test
    void handles() {
        fuzz(List.of(new HandleId("s1", "h2").toString()), NullPointerException.class, text -> {
            HandleId handle = Objects.requireNonNull(HandleId.parse(text));
            assertEquals(text, handle.toString());
        });
    }

    @Test
    void staticTokens() {
        StaticToken alice = StaticToken.of("alice@example", "secret-1");
        StaticToken bob = StaticToken.of("é b", "secret-2");
        fuzz(List.of("# tokens\n" + alice.line() + "\r\n\n" + bob.line()), IllegalArgumentException.class, text -> {
            List<StaticToken> tokens = StaticToken.parse(text);
            String lines = tokens.stream().map(StaticToken::line).collect(Collectors.joining("\n"));
            assertEquals(tokens, StaticToken.parse(lines));
        });
    }

    @Test
    void numbers() {
        fuzz(List.of("1048576", "1.048576e+06", "1_000_000", "-5.0"), NumberFormatException.class, text -> {
            BigInteger number = WholeNumber.parse(text);
            assertEquals(number, WholeNumber.parse(number.toString()));
        });
    }

    @Test
    void hosts() {
        List<String> valid = List.of("10.1.2.3", "2001:db8::1", "::ffff:10.1.2.3", "db-1.example.", "a_b.example");
        fuzz(valid, IllegalArgumentException.class, text -> {
            String wrong = HostAddress.problem(text);
            if (wrong != null) {
                throw new IllegalArgumentException(wrong);
            }
        });
    }

    @Test
    void savedTexts() {
        byte[] example = "\ufeffcell: paris\nname: é😀".getBytes(StandardCharsets.UTF_8);
        Fuzz.run(INPUTS, List.of(example), IllegalArgumentException.class, SavedText::decode);
    }

    @Test
    void json() {
        List<String> valid = List.of(
                "{\"number\":5,\"text\":\"é\\n\\u00e9\",\"flag\":true}",
                "{\"texts\":{\"a\":\"b\",\"c\":\"d\"},\"list\":[\"x\",\"y\"]}",
                "{\"number\":\"1e3\",\"flag\":\"true\",\"objects\":[{\"text\":\"a\"},{\"text\":\"b\"}]}",
                "{\"bytes\":\"aGVsbG8=\",\"object\":{\"number\":null}}");
        Fuzz.run(INPUTS, bytes(valid), ProblemException.class, input -> {
            JsonFields fields = JsonFields.parse(input);
            fields.number("number", 0, 0, 1_000);
            fields.flag("flag");
            fields.text("text", 100);
            fields.texts("texts", 10, 10, 10);
            fields.textList("list", 10, 10);
            fields.base64("bytes", 100);
            for (JsonFields each : fields.objects("objects", 10)) {
                each.text("text", 10);
                each.finish();
            }
            JsonFields object = fields.object("object");
            if (object != null) {
                object.optionalNumber("number", 0, 1);
                object.finish();
            }
            fields.finish();
        });
    }

    /** The place of each element begins with the name. It is only needed if there is a problem there. */
    @Test
    void aLongNameDoesNotSlowDownWhatFollows() {
        String body = "{\"" + "a".repeat(40_000) + "\":[" + "1,".repeat(400_000) + "1]}";
        byte[] bytes = body.getBytes(StandardCharsets.US_ASCII);
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        JsonFields.parse(bytes);
        long allocated = threads.getCurrentThreadAllocatedBytes() - before;
        // A copy of the name for each element would take 16 GB.
        assertTrue(allocated < 500L * bytes.length, allocated + " bytes");
    }

    /** Clients write these files, and each replica reads them. */
    @Test
    void registrations() {
        List<String> valid = List.of(
                "{\"address\":\"10.1.0.1\",\"port\":8080,\"tags\":[\"a\"],\"metadata\":{\"k\":\"v\"},\"weight\":3}",
                "{\"address\":\"a.example\",\"port\":\"80\"}");
        Fuzz.run(INPUTS, bytes(valid), NullPointerException.class, input -> {
            ServiceInstance instance = Objects.requireNonNull(ServiceInstance.of(new Content(input)));
            assertEquals(instance, ServiceInstance.of(instance.toContent()));
        });
    }

    @Test
    void configurations(@TempDir Path directory) throws IOException {
        String valid = """
                cell: paris
                replicas:
                  - {id: 1, host: 10.0.0.1, bus: 7401, http: 7301}
                  - {id: 2, host: 'b.example', bus: 7402, http: 7302, dns: 53}
                paxos:
                  leaseMs: 1_500
                http: {allowedOrigins: ["https://a.example:8443"]}
                backup:
                  directory: backups # daily
                """;
        Path file = directory.resolve("cell.yaml");
        Fuzz.run(INPUTS / 5, bytes(List.of(valid)), ConfigException.class, input -> {
            Files.write(file, input);
            CellConfig config = ConfigFile.read(file);
            assertTrue(config.replicas().size() > 0);
        });
    }

    private interface TextParser {
        void parse(String text);
    }

    private static void fuzz(List<String> valid, Class<? extends Exception> refusal, TextParser parser) {
        Fuzz.run(INPUTS, bytes(valid), refusal, input -> parser.parse(new String(input, StandardCharsets.UTF_8)));
    }

    private static List<byte[]> bytes(List<String> texts) {
        return texts.stream().map(text -> text.getBytes(StandardCharsets.UTF_8)).toList();
    }
}
