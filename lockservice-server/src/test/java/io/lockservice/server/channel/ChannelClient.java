package io.lockservice.server.channel;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A client of a channel that reads only while the test waits for something. Used by one thread. */
public final class ChannelClient implements AutoCloseable {
    private static final int GIVE_BACK_BYTES = 16_384;
    private static final int PIECE_BYTES = 20_000;

    private final WebSocketWire wire;
    private final JsonObject hello;
    private final Map<Long, Reply> replies = new HashMap<>();
    private final List<Reply> interim = new ArrayList<>();
    private final Map<Long, Reply> begun = new HashMap<>();
    private final Set<Long> keepAlives = new HashSet<>();
    /** Tests that write messages by hand use smaller ones. */
    private long lastId = 1_000;

    private boolean givesBack = true;
    private long notGivenBack;
    private long credited;
    private long received;
    private @Nullable JsonObject problem;
    private int closeCode;

    /** The reply to a request. */
    public record Reply(int status, JsonObject headers, Buffer body) {
        public String text() {
            return body.toString(StandardCharsets.UTF_8);
        }

        public JsonObject json() {
            return new JsonObject(text());
        }

        /** The status, and for a problem its code and the field it names. */
        public String outcome() {
            if (status < 400) {
                return Integer.toString(status);
            }
            return (status + " " + json().getString("code") + " " + json().getString("field", "")).strip();
        }
    }

    /** Opens a channel at {@code url}, as {@code http://host:port}. */
    public ChannelClient(String url) {
        this(connect(url));
    }

    private static WebSocketWire connect(String url) {
        try {
            return new WebSocketWire(url);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Opens a channel on a new connection. */
    public ChannelClient(WebSocketWire wire) {
        this.wire = wire;
        try {
            wire.open();
            hello = new JsonObject(wire.read().text()).getJsonObject("hello");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public JsonObject hello() {
        return hello;
    }

    /** Does not return window for replies from now on. */
    public void keepWindow() {
        givesBack = false;
    }

    /** Returns the window for all replies, also for later ones. */
    public void giveBack() {
        givesBack = true;
        giveBack(notGivenBack);
    }

    private void giveBack(long bytes) {
        if (bytes > 0) {
            notGivenBack -= bytes;
            text("{\"credit\":" + bytes + "}");
        }
    }

    /** The bytes of replies for which the window was not returned. */
    public long notGivenBack() {
        return notGivenBack;
    }

    /** The bytes of window that the replica has returned. */
    public long credited() {
        return credited;
    }

    /** The number of received messages after the first. */
    public long received() {
        return received;
    }

    // Sending

    /** Sends a message as it is. */
    public void text(String message) {
        try {
            wire.send(WebSocketWire.TEXT, true, message.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public WebSocketWire wire() {
        return wire;
    }

    /** Sends a request and returns its id. */
    public long begin(String method, String path, @Nullable String body, String... headers) {
        JsonObject message = request(method, path, headers);
        String text = message.encode();
        text(body == null ? text : text.substring(0, text.length() - 1) + ",\"body\":" + body + "}");
        return message.getLong("id");
    }

    private JsonObject request(String method, String path, String... headers) {
        lastId++;
        if (path.endsWith("/keepalive")) {
            keepAlives.add(lastId);
        }
        JsonObject message =
                new JsonObject().put("id", lastId).put("method", method).put("path", path);
        JsonObject named = new JsonObject();
        for (String header : headers) {
            int colon = header.indexOf(": ");
            named.put(header.substring(0, colon), header.substring(colon + 2));
        }
        return named.isEmpty() ? message : message.put("headers", named);
    }

    /** Sends a request with a body, in pieces if it is large. */
    public long beginBytes(String method, String path, byte[] body, String... headers) {
        JsonObject message = request(method, path, headers);
        long id = message.getLong("id");
        for (int from = 0; from < Math.max(1, body.length); from += PIECE_BYTES) {
            byte[] piece = Arrays.copyOfRange(body, from, Math.min(body.length, from + PIECE_BYTES));
            message.put("base64", Base64.getEncoder().encodeToString(piece));
            if (from + PIECE_BYTES < body.length) {
                message.put("more", true);
            }
            text(message.encode());
            message = new JsonObject().put("id", id);
        }
        return id;
    }

    public Reply send(String method, String path, @Nullable String body, String... headers) {
        return reply(begin(method, path, body, headers));
    }

    public Reply get(String path, String... headers) {
        return send("GET", path, null, headers);
    }

    public long beginKeepAlive(String session) {
        return begin("POST", "/v1/sessions/" + session + "/keepalive", "{}");
    }

    /** Keeps the session alive, and fails if that does not succeed. */
    public void keepAlive(String session) {
        Reply kept = reply(beginKeepAlive(session));
        if (kept.status() != 200) {
            throw new AssertionError(kept.text());
        }
    }

    // Receiving

    /** Waits for the reply to a request. */
    public Reply reply(long id) {
        while (!replies.containsKey(id)) {
            if (!receive()) {
                throw new AssertionError("closed with " + closeCode + ", problem " + problem + ", no reply to " + id);
            }
        }
        return replies.remove(id);
    }

    /** Whether the reply has been received. */
    public boolean has(long id) {
        return replies.containsKey(id);
    }

    /** Waits until the replica closes the channel, and returns the status code. */
    public int closeCode() {
        while (receive()) {
            // Until the end.
        }
        return closeCode;
    }

    /** The problem that the replica sent before it closed the channel. */
    public JsonObject problem() {
        if (problem == null) {
            throw new AssertionError("the replica did not say what is wrong");
        }
        return problem;
    }

    /** Reads one message. Returns false if the channel is closed. */
    public boolean receive() {
        try {
            WebSocketWire.Frame frame = wire.read();
            switch (frame.opcode()) {
                case WebSocketWire.CLOSE -> {
                    closeCode = frame.closeCode();
                    wire.send(WebSocketWire.CLOSE, true, frame.payload().getBytes());
                    return false;
                }
                case WebSocketWire.PING ->
                    wire.send(WebSocketWire.PONG, true, frame.payload().getBytes());
                case WebSocketWire.TEXT -> take(frame);
                default -> {}
            }
            return true;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits for the next interim reply to any request. */
    public Reply interim() {
        while (interim.isEmpty()) {
            if (!receive()) {
                throw new AssertionError("closed with " + closeCode + ", problem " + problem);
            }
        }
        return interim.remove(0);
    }

    private void take(WebSocketWire.Frame frame) {
        if (frame.payload().length() > 32 << 10) {
            throw new AssertionError("a message of " + frame.payload().length() + " bytes");
        }
        received++;
        JsonObject message = new JsonObject(frame.text());
        if (message.containsKey("credit")) {
            credited += message.getLong("credit");
        } else if (message.containsKey("problem")) {
            problem = message.getJsonObject("problem");
        } else {
            reply(message, frame);
        }
    }

    private void reply(JsonObject message, WebSocketWire.Frame frame) {
        long id = message.getLong("id");
        if (!keepAlives.contains(id)) {
            notGivenBack += frame.payload().length();
            if (notGivenBack > hello.getLong("windowBytes")) {
                throw new AssertionError("more than the window: " + notGivenBack);
            }
            if (givesBack && notGivenBack >= GIVE_BACK_BYTES) {
                giveBack(notGivenBack);
            }
        }
        Buffer body = body(message, frame);
        if (message.getInteger("status", 0) == 102) {
            interim.add(new Reply(102, message.getJsonObject("headers"), body));
            return;
        }
        Reply before = begun.remove(id);
        Reply now = before == null
                ? new Reply(message.getInteger("status"), message.getJsonObject("headers"), body)
                : new Reply(
                        before.status(), before.headers(), before.body().copy().appendBuffer(body));
        (message.getBoolean("more", false) ? begun : replies).put(id, now);
    }

    /** The bytes as they came, and not as a library would write them. */
    private static Buffer body(JsonObject message, WebSocketWire.Frame frame) {
        if (message.containsKey("base64")) {
            return Buffer.buffer(Base64.getDecoder().decode(message.getString("base64")));
        }
        String text = frame.text();
        int at = text.indexOf(",\"body\":");
        return Buffer.buffer(at < 0 ? "" : text.substring(at + ",\"body\":".length(), text.length() - 1));
    }

    /** Waits for the replies to all these requests. */
    public List<Reply> replies(List<Long> ids) {
        List<Reply> all = new ArrayList<>();
        ids.forEach(id -> all.add(reply(id)));
        return all;
    }

    @Override
    public void close() {
        try {
            wire.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
