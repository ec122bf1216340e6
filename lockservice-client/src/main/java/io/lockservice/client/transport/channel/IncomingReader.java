package io.lockservice.client.transport.channel;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import io.lockservice.client.transport.JsonTree;
import io.vertx.core.MultiMap;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reads the messages of one channel, in the order in which they arrive. Unknown fields are ignored, so that newer
 * replicas can add some, but a message of an unknown kind is rejected. This class must be used only on the client's
 * event loop.
 */
final class IncomingReader {
    /** Jackson would otherwise accept UTF-16 as well. */
    private static final JsonFactory JSON =
            JsonFactory.builder().disable(JsonFactory.Feature.CHARSET_DETECTION).build();

    /** A parser is replaced after this many bytes, because it remembers every field name that it has read. */
    private static final long BYTES_PER_PARSER = 256 * 1024;

    private static final int FIRST_ERROR_STATUS = 400;

    private MessageStream stream = new MessageStream();

    /** Reads many messages, because creating a parser costs more than parsing a typical response. */
    private @Nullable JsonParser streamParser;

    /** The headers of the last response that had an object in the field {@code common}, or null before the first one. */
    private @Nullable MultiMap remembered;

    /** Returns the message in these bytes. After an exception, the reader must not be used again. */
    Incoming read(Buffer utf8) throws ProtocolException {
        Message message = new Message();
        try {
            message.object(parserOf(utf8));
        } catch (JsonProcessingException e) {
            throw new ProtocolException("an invalid message: " + e.getOriginalMessage());
        } catch (IOException e) {
            throw new ProtocolException("an invalid message: " + e.getMessage());
        }
        return message.result();
    }

    private JsonParser parserOf(Buffer utf8) throws IOException {
        if (streamParser != null && stream.offset() > BYTES_PER_PARSER) {
            streamParser.close();
            streamParser = null;
            stream = new MessageStream();
        }
        stream.next(utf8);
        if (streamParser == null) {
            streamParser = JSON.createParser(stream);
        }
        return streamParser;
    }

    /** Collects the fields of one message. */
    private final class Message {
        private final MultiMap headers = MultiMap.caseInsensitiveMultiMap();
        private @Nullable Incoming controlMessage;
        private long id;
        private int status;
        private @Nullable Buffer body;
        private @Nullable JsonNode json;
        private boolean more;

        void object(JsonParser parser) throws IOException, ProtocolException {
            expect(parser.nextToken() == JsonToken.START_OBJECT);
            while (parser.nextToken() == JsonToken.FIELD_NAME) {
                String name = parser.currentName();
                JsonToken value = parser.nextToken();
                field(name, value, parser);
            }
            expect(parser.currentToken() == JsonToken.END_OBJECT
                    && stream.isBlankAfter(parser.currentLocation().getByteOffset()));
        }

        private void field(String name, JsonToken value, JsonParser parser) throws IOException, ProtocolException {
            switch (name) {
                case "id" -> id = parser.getLongValue();
                case "status" -> status = parser.getIntValue();
                case "more" -> more = parser.getBooleanValue();
                case "base64" -> body = Buffer.buffer(parser.getBinaryValue());
                case "body" -> jsonBody(parser);
                case "headers" -> readHeaders(parser, headers);
                case "common" -> common(value, parser);
                case "credit" -> controlMessage = new Incoming.Credit(parser.getLongValue());
                case "drain" -> controlMessage = parser.getBooleanValue() ? new Incoming.Drain() : controlMessage;
                case "hello" -> controlMessage = hello(value, parser);
                case "problem" -> controlMessage = problem(value, parser);
                default -> parser.skipChildren();
            }
        }

        private void common(JsonToken value, JsonParser parser) throws IOException, ProtocolException {
            if (value == JsonToken.VALUE_TRUE) {
                expect(remembered != null);
            } else {
                remembered = MultiMap.caseInsensitiveMultiMap();
                readHeaders(parser, remembered);
            }
            headers.addAll(Objects.requireNonNull(remembered));
        }

        /** Parses the body, and also keeps its bytes unchanged. */
        private void jsonBody(JsonParser parser) throws IOException {
            long start = parser.currentTokenLocation().getByteOffset();
            json = JsonTree.value(parser);
            body = stream.copy(start, parser.currentLocation().getByteOffset());
        }

        Incoming result() throws ProtocolException {
            if (controlMessage != null) {
                return controlMessage;
            }
            expect(id > 0 && status >= 0 && status < 1_000 && !(more && json != null));
            if (json != null && !headers.contains("Content-Type")) {
                // The replica omits the content type of a JSON body on a channel.
                headers.add(
                        "Content-Type", status >= FIRST_ERROR_STATUS ? "application/problem+json" : "application/json");
            }
            return new Incoming.Reply(id, status, headers, body, json, more);
        }
    }

    private static void readHeaders(JsonParser parser, MultiMap headers) throws IOException, ProtocolException {
        expect(parser.currentToken() == JsonToken.START_OBJECT);
        for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
            expect(parser.nextToken() == JsonToken.VALUE_STRING);
            headers.add(name, parser.getText());
        }
    }

    private static Incoming hello(JsonToken value, JsonParser parser) throws IOException, ProtocolException {
        expect(value == JsonToken.START_OBJECT);
        int windowBytes = 0;
        int maxRequests = 0;
        boolean commonHeaders = false;
        boolean binaryChunks = false;
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
            String name = parser.currentName();
            parser.nextToken();
            switch (name) {
                case "windowBytes" -> windowBytes = parser.getIntValue();
                case "maxRequests" -> maxRequests = parser.getIntValue();
                case "commonHeaders" -> commonHeaders = parser.getBooleanValue();
                case "binaryChunks" -> binaryChunks = parser.getBooleanValue();
                default -> parser.skipChildren();
            }
        }
        expect(windowBytes >= ClientChannel.MAX_MESSAGE_BYTES && maxRequests > 0);
        return new Incoming.Hello(windowBytes, maxRequests, commonHeaders, binaryChunks);
    }

    private static Incoming problem(JsonToken value, JsonParser parser) throws IOException, ProtocolException {
        expect(value == JsonToken.START_OBJECT);
        String detail = "no reason given";
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
            boolean isDetail = parser.currentName().equals("detail");
            if (parser.nextToken() == JsonToken.VALUE_STRING && isDetail) {
                detail = parser.getText();
            } else {
                parser.skipChildren();
            }
        }
        return new Incoming.Problem(detail);
    }

    private static void expect(boolean isValid) throws ProtocolException {
        if (!isValid) {
            throw new ProtocolException("an invalid message");
        }
    }
}
