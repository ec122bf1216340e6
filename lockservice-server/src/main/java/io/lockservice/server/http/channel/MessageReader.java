package io.lockservice.server.http.channel;

import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.ProblemException;
import io.lockservice.server.http.request.Header;
import io.lockservice.server.http.request.Headers;
import io.lockservice.server.http.request.Target;
import io.lockservice.text.Characters;
import io.netty.buffer.ByteBuf;
import io.vertx.core.http.HttpMethod;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;

/**
 * Parses messages strictly. Copies the value of {@code body} byte for byte. Throws a problem if the message as a whole
 * is invalid. If only the request is invalid and has a readable {@code id}, the result contains the first problem
 * found.
 *
 * <p>Not thread-safe. One reader can parse any number of messages.
 */
final class MessageReader {
    private static final byte[] NO_BYTES = {};

    private static final int BYTE_ORDER_MARK = 0xEF;
    private static final JsonFactory FACTORY = JsonFactory.builder()
            // Accept any depth here. The resource refuses a body that is too deep, and the channel stays open.
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNestingDepth(ChannelSettings.MAX_MESSAGE_BYTES)
                    .build())
            .build();

    /** A copy of the message that is being parsed. */
    private final byte[] bytes = new byte[ChannelSettings.MAX_MESSAGE_BYTES];

    private int seen;
    private long id;
    private @Nullable HttpMethod method;
    private @Nullable Target target;
    private Headers headers = new Headers();
    private byte[] body = NO_BYTES;
    private boolean more;
    private long cancel;
    private long credit;
    private @Nullable Problem problem;

    private enum Field {
        ID("id", 1),
        METHOD("method", 1 << 1),
        PATH("path", 1 << 2),
        HEADERS("headers", 1 << 3),
        BODY("body", 1 << 4),
        BASE64("base64", 1 << 5),
        MORE("more", 1 << 6),
        CANCEL("cancel", 1 << 7),
        CREDIT("credit", 1 << 8),
        COMMON("common", 1 << 9);

        private static final Map<String, Field> BY_LABEL =
                Arrays.stream(values()).collect(Collectors.toMap(each -> each.label, each -> each));

        private final String label;
        private final int bit;

        Field(String label, int bit) {
            this.label = label;
            this.bit = bit;
        }
    }

    /**
     * Parses a message of at most {@link ChannelSettings#MAX_MESSAGE_BYTES}, from the channel with these {@code common} headers. Throws a bad request if it is invalid as a whole.
     */
    Message read(ByteBuf text, CommonHeaders common) {
        int length = text.readableBytes();
        text.readBytes(bytes, 0, length);
        checkText(length);
        forget();
        try (JsonParser json = FACTORY.createParser(ObjectReadContext.empty(), bytes, 0, length)) {
            if (json.nextToken() != JsonToken.START_OBJECT) {
                throw refused("a message is one JSON object");
            }
            for (String name = json.nextName(); name != null; name = json.nextName()) {
                json.nextToken();
                field(json, name, common);
            }
            if (json.nextToken() != null) {
                throw refused("a message is one JSON object with nothing after it");
            }
            return message(common);
        } catch (JacksonException e) {
            throw refused("the message is not valid JSON; see RFC 8259");
        }
    }

    private void forget() {
        seen = 0;
        id = 0;
        method = null;
        target = null;
        headers = new Headers();
        body = NO_BYTES;
        more = false;
        cancel = 0;
        credit = 0;
        problem = null;
    }

    private Message message(CommonHeaders common) {
        if (has(Field.CANCEL) || has(Field.CREDIT)) {
            if (seen == Field.CANCEL.bit && cancel > 0 && problem == null) {
                return new Message.Cancel(cancel);
            }
            if (seen == Field.CREDIT.bit && credit > 0 && problem == null) {
                return new Message.Credit(credit);
            }
            throw refused("cancel and credit stand alone, each with a whole number from 1 to " + Message.MAX_ID);
        }
        if (id <= 0) {
            throw refused("a message has an id, a whole number from 1 to " + Message.MAX_ID
                    + " given once, or is a cancel or a" + " credit");
        }
        if (has(Field.BODY) && has(Field.BASE64)) {
            wrong("base64", "give either body or base64");
        }
        if (more && has(Field.BODY)) {
            wrong("body", "a body that is sent in chunks is sent as base64 in each of them");
        }
        if (has(Field.COMMON)) {
            wrong(common.addTo(headers));
        }
        return new Message.Part(id, method, target, headers, body, more, problem);
    }

    private boolean has(Field field) {
        return (seen & field.bit) != 0;
    }

    private void field(JsonParser json, String name, CommonHeaders common) {
        Field field = Field.BY_LABEL.get(name);
        if (field == null) {
            json.skipChildren();
            wrong(
                    name,
                    "unknown field '" + name + "'; known here: id, method, path, headers, common, body, base64, more");
            return;
        }
        if (has(field)) {
            json.skipChildren();
            id = field == Field.ID ? -1 : id;
            wrong(name, "field '" + name + "' is given twice; give it once");
            return;
        }
        if (json.currentToken() == JsonToken.VALUE_NULL) {
            return;
        }
        seen |= field.bit;
        switch (field) {
            case ID -> id = number(json);
            case METHOD -> method(json);
            case PATH -> path(json);
            case HEADERS -> headers(json, headers);
            case COMMON -> common(json, common);
            case BODY -> body = cutOut(json);
            case BASE64 -> base64(json);
            case MORE -> more(json);
            case CANCEL -> cancel = number(json);
            case CREDIT -> credit = number(json);
        }
    }

    /** The value if it is a whole number from 1 to 2^53 - 1, otherwise 0. */
    private static long number(JsonParser json) {
        if (json.currentToken() == JsonToken.VALUE_NUMBER_INT
                && json.getNumberType() != JsonParser.NumberType.BIG_INTEGER) {
            long number = json.getLongValue();
            return number >= 1 && number <= Message.MAX_ID ? number : 0;
        }
        json.skipChildren();
        return 0;
    }

    private @Nullable String text(JsonParser json) {
        if (json.currentToken() == JsonToken.VALUE_STRING) {
            return json.getString();
        }
        json.skipChildren();
        return null;
    }

    private void method(JsonParser json) {
        String text = text(json);
        if (text == null || !Characters.areAll(text, 'A', 'Z')) {
            wrong("method", "method is text such as \"GET\"");
        } else {
            method = HttpMethod.valueOf(text);
        }
    }

    private void path(JsonParser json) {
        String text = text(json);
        if (text == null || !text.startsWith("/") || !Characters.areAll(text, '!', '~')) {
            wrong("path", "path is text that begins with /, percent-encoded, such as \"/v1/locks/ls/local/name\"");
        } else {
            target = Target.parse(text);
        }
    }

    private void common(JsonParser json, CommonHeaders common) {
        if (json.currentToken() == JsonToken.VALUE_TRUE) {
            return;
        }
        Headers given = new Headers();
        if (headers(json, given)) {
            wrong(common.remember(given));
        } else {
            common.forget();
        }
    }

    /** Reads an object of headers. Returns whether it is valid. */
    private boolean headers(JsonParser json, Headers into) {
        if (json.currentToken() != JsonToken.START_OBJECT) {
            String field = json.currentName();
            json.skipChildren();
            wrong(field, field + " is an object of text by name");
            return false;
        }
        boolean isValid = true;
        for (String name = json.nextName(); name != null; name = json.nextName()) {
            json.nextToken();
            String mistake = add(into, name, text(json));
            if (mistake != null) {
                wrong("header:" + name, mistake);
                isValid = false;
            }
        }
        return isValid;
    }

    /** Adds a header, or returns why it is invalid. */
    private static @Nullable String add(Headers into, String name, @Nullable String value) {
        Header header = Header.named(name);
        if (value == null || !isHeader(value) || (header == null && !isHeader(name))) {
            return "header:" + name + " must be text without control characters";
        } else if (header == Header.AUTHORIZATION) {
            return "Authorization stands for all requests of a channel: send it when the channel is opened";
        }
        return header == null || into.add(header, value) ? null : "header " + name + " is given twice; give it once";
    }

    private static boolean isHeader(String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c < ' ' || c == 0x7F || Character.isSurrogate(c)) {
                return false;
            }
        }
        return !text.isEmpty();
    }

    private void more(JsonParser json) {
        JsonToken token = json.currentToken();
        if (token == JsonToken.VALUE_TRUE || token == JsonToken.VALUE_FALSE) {
            more = token == JsonToken.VALUE_TRUE;
        } else {
            json.skipChildren();
            wrong("more", "more must be true or false, without quotes");
        }
    }

    private void base64(JsonParser json) {
        String text = text(json);
        try {
            if (text != null) {
                body = text.isEmpty() ? NO_BYTES : Base64.getDecoder().decode(text);
                return;
            }
        } catch (IllegalArgumentException e) {
            // Reported below.
        }
        wrong("base64", "base64 must be text in Base64 (RFC 4648, section 4)");
    }

    private byte[] cutOut(JsonParser json) {
        int start = (int) json.currentTokenLocation().getByteOffset();
        json.skipChildren();
        json.finishToken();
        return Arrays.copyOfRange(bytes, start, (int) json.currentLocation().getByteOffset());
    }

    private void wrong(String field, String detail) {
        if (problem == null) {
            problem = Problem.badField(field, detail);
        }
    }

    private void wrong(@Nullable Problem found) {
        problem = problem == null ? found : problem;
    }

    /**
     * Checks that the message is UTF-8 without a byte order mark and without zero bytes. Jackson does not check UTF-8
     * completely, and takes such bytes as signs of UTF-16 or UTF-32.
     */
    private void checkText(int length) {
        // The sign bit is set for a zero byte and for any byte outside ASCII. The compiler vectorizes this loop.
        int signs = 0;
        for (int i = 0; i < length; i++) {
            signs |= bytes[i] - 1;
        }
        if (signs >= 0) {
            return;
        }
        try {
            StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes, 0, length));
        } catch (CharacterCodingException e) {
            throw refused("the message is not valid UTF-8");
        }
        if (bytes[0] == (byte) BYTE_ORDER_MARK) {
            throw refused("a message begins with its object, without a byte order mark");
        }
        for (int i = 0; i < length; i++) {
            if (bytes[i] == 0) {
                throw refused("the message is not valid JSON; see RFC 8259");
            }
        }
    }

    private static ProblemException refused(String detail) {
        return new ProblemException(new Problem(ProblemCode.BAD_REQUEST, detail));
    }
}
