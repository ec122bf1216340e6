package io.lockservice.client.transport.channel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class IncomingReaderTest {
    private static Incoming read(String message) throws ProtocolException {
        return new IncomingReader().read(Buffer.buffer(message));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{}",
                "{ \"a\" : [1, {\"b\":\"\u20ac}\"}] }",
                "[]",
                "null",
                "12",
                "-1.5e3",
                "true",
                "\"a\\\"\u00e4\""
            })
    void theBodyIsCopiedUnchanged(String body) throws ProtocolException {
        for (String message : new String[] {
            "{\"id\":2,\"body\":" + body + "}", "{\"headers\":{\"\u20ac\":\"\u20ac\"},\"body\": " + body + " ,\"id\":2}"
        }) {
            Incoming.Reply reply = (Incoming.Reply) read(message);
            assertEquals(body, String.valueOf(reply.body()));
        }
    }

    @Test
    void readsHelloCreditAndProblem() throws ProtocolException {
        assertEquals(
                new Incoming.Hello(262_144, 1_024, false, false),
                read("{\"hello\":{\"cell\":\"local\",\"replica\":1,\"windowBytes\":262144,\"maxRequests\":1024}}"));
        assertEquals(new Incoming.Credit(16_384), read("{\"credit\":16384}"));
        assertEquals(
                new Incoming.Problem("no"),
                read("{\"problem\":{\"code\":\"bad-request\",\"extra\":{\"detail\":\"x\"},\"detail\":\"no\"}}"));
    }

    /** The messages are longer and shorter than the parser's buffer, and the reader replaces its parser several times. */
    @Test
    void oneReaderReadsMessagesOfAnyLength() throws ProtocolException {
        IncomingReader reader = new IncomingReader();
        for (int i = 1; i <= 200; i++) {
            String body = "{\"field" + i + "\":\"" + "\u20ac".repeat(i * 997 % 7_000) + "\"}";
            String padding = " ".repeat(i % 3 * 4_500);
            Incoming.Reply reply =
                    (Incoming.Reply) reader.read(Buffer.buffer("{\"id\":" + i + ",\"body\":" + body + "}" + padding));
            assertEquals(i, reply.id());
            assertEquals(body, String.valueOf(reply.body()));
            assertEquals(body, String.valueOf(reply.json()));
        }
    }

    @Test
    void theBodyIsParsedWithTheMessage() throws ProtocolException {
        Incoming.Reply reply = (Incoming.Reply) read("{\"id\":2,\"status\":409,\"body\":{\"code\":\"lock-held\"}}");
        assertEquals("{\"code\":\"lock-held\"}", String.valueOf(reply.json()));
        assertEquals("application/problem+json", reply.headers().get("content-type"));
    }

    @Test
    void commonHeadersApplyOnlyToTheResponsesThatReferToThem() throws ProtocolException {
        IncomingReader reader = new IncomingReader();
        assertEquals("A=1 B=2 Own=x", headers(reader, "'common':{'A':'1','B':'2'},'headers':{'Own':'x'}"));
        assertEquals("Own=y", headers(reader, "'headers':{'Own':'y'}"));
        assertEquals("A=1 B=2", headers(reader, "'common':true,'headers':{}"));
        assertEquals("A=3", headers(reader, "'common':{'A':'3'},'headers':{}"));
        assertEquals("A=3 Own=z", headers(reader, "'common':true,'headers':{'Own':'z'}"));
    }

    private static String headers(IncomingReader reader, String fields) throws ProtocolException {
        String message = "{'id':2,'status':200," + fields + "}";
        Incoming.Reply reply = (Incoming.Reply) reader.read(Buffer.buffer(message.replace('\'', '"')));
        return reply.headers().entries().stream()
                .map(each -> each.getKey() + "=" + each.getValue())
                .collect(Collectors.joining(" "));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "{\"credit\":1",
                "{\"credit\":1}{\"credit\":1}",
                "{\"credit\":1} x",
                "{\"id\":2,\"common\":true}",
                "{\"id\":2,\"common\":[]}",
                "{\"hello\":{\"windowBytes\":32767,\"maxRequests\":1024}}",
                "{\"hello\":{\"windowBytes\":262144,\"maxRequests\":0}}",
                "{\"hello\":7}",
                "{\"problem\":\"x\"}",
                "{\"id\":2,\"headers\":{\"a\":1}}",
                "{\"id\":2,\"headers\":[]}",
                "{\"id\":2,\"status\":-1}",
                "{\"id\":99999999999999999999}"
            })
    void invalidMessagesAreRefused(String message) {
        assertThrows(ProtocolException.class, () -> read(message));
    }

    @Test
    void takesUtf8Only() {
        byte[] utf16 = "{\"credit\":1}".getBytes(StandardCharsets.UTF_16LE);
        assertThrows(ProtocolException.class, () -> new IncomingReader().read(Buffer.buffer(utf16)));
        byte[] broken = "{\"id\":2,\"body\":\"x\"}".getBytes(StandardCharsets.ISO_8859_1);
        broken[broken.length - 3] = (byte) 0xff;
        assertThrows(ProtocolException.class, () -> new IncomingReader().read(Buffer.buffer(broken)));
    }
}
