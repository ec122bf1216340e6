package io.lockservice.server.admission;

import io.lockservice.cell.repeat.Outcome;
import io.lockservice.server.channel.ChannelClient;
import io.lockservice.server.channel.WebSocketWire;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;

/** The requests of the HTTP API, on a plain connection or on a channel. */
abstract class ApiClient implements PortClient {
    final List<String> headers = new ArrayList<>();

    /** Adds a header to all further requests. */
    ApiClient with(String header) {
        headers.add(header);
        return this;
    }

    abstract PortClient send(String method, String target, String body) throws IOException;

    static String file(String path) {
        return "/v1/files" + ROOT + path;
    }

    @Override
    public PortClient read(String path) throws IOException {
        return send("GET", file(path), "");
    }

    @Override
    public void readOften(String path, int times) throws IOException {
        for (int i = 0; i < times; i++) {
            read(path);
        }
    }

    @Override
    public PortClient writeAll(List<String> paths) throws IOException {
        return transact(paths.stream()
                .map(path -> operation("write", path).put("content", ""))
                .toList());
    }

    @Override
    public PortClient delete(String path) throws IOException {
        return transact(List.of(operation("delete", path)));
    }

    private static JsonObject operation(String op, String path) {
        return new JsonObject().put("op", op).put("name", ROOT + path);
    }

    private PortClient transact(List<JsonObject> operations) throws IOException {
        return send(
                "POST",
                "/v1/txn",
                new JsonObject().put("then", new JsonArray(operations)).encode());
    }

    @Override
    public PortClient watch(String path) throws IOException {
        return send("GET", "/v1/events?waitMs=40000&name=" + ROOT + path, "");
    }

    /** HTTP/1.1. */
    static final class Plain extends ApiClient {
        private final Socket socket;
        private final InputStream in;
        private String body = "";

        Plain(Socket socket) throws IOException {
            this.socket = socket;
            this.in = new BufferedInputStream(socket.getInputStream());
        }

        private void write(String method, String target, int length, String start) throws IOException {
            String head = method + " " + target + " HTTP/1.1\r\nHost: localhost\r\nContent-Length: " + length
                    + headers.stream().map(each -> "\r\n" + each).collect(Collectors.joining()) + "\r\n\r\n";
            socket.getOutputStream().write((head + start).getBytes(StandardCharsets.US_ASCII));
        }

        @Override
        PortClient send(String method, String target, String text) throws IOException {
            write(method, target, text.length(), text);
            return this;
        }

        @Override
        public void beginWrite(String path, int bytes) throws IOException {
            write("PUT", file(path), bytes, "x".repeat(bytes - 1));
        }

        @Override
        public PortClient finishWrite() throws IOException {
            socket.getOutputStream().write('x');
            return this;
        }

        @Override
        public Outcome outcome() throws IOException {
            int status = Integer.parseInt(line().split(" ", 3)[1]);
            int length = 0;
            for (String header = line(); !header.isEmpty(); header = line()) {
                String[] parts = header.split(": ", 2);
                length = parts[0].equalsIgnoreCase("Content-Length") ? Integer.parseInt(parts[1]) : length;
            }
            body = new String(in.readNBytes(length), StandardCharsets.UTF_8);
            return Outcome.ofHttp(status, body);
        }

        /** The next event of a stream that is no comment. */
        String event() throws IOException {
            StringBuilder text = new StringBuilder();
            while (text.indexOf("\n\n") < 0) {
                text.append(new String(in.readNBytes(Integer.parseInt(line(), 16)), StandardCharsets.UTF_8));
                line();
            }
            return text.charAt(0) == ':' ? event() : text.toString();
        }

        /** The body of the last reply. */
        String body() {
            return body;
        }

        private String line() throws IOException {
            StringBuilder line = new StringBuilder();
            for (int next = in.read(); next != '\n'; next = in.read()) {
                if (next < 0) {
                    throw new EOFException();
                }
                line.append((char) next);
            }
            return line.toString().strip();
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }

    /** A channel. */
    static final class OnChannel extends ApiClient {
        private static final int CHUNK_BYTES = 20_000;
        private final ChannelClient channel;
        private long lastId;
        private long writes;

        OnChannel(Socket socket) throws IOException {
            channel = new ChannelClient(new WebSocketWire(socket));
        }

        @Override
        PortClient send(String method, String target, String body) {
            lastId = channel.begin(method, target, body.isEmpty() ? null : body, headers.toArray(String[]::new));
            return this;
        }

        @Override
        public void beginWrite(String path, int bytes) {
            lastId = ++writes;
            JsonObject message = new JsonObject().put("method", "PUT").put("path", file(path));
            for (int left = bytes - 1; left > 0; left -= CHUNK_BYTES) {
                chunk(message.put("more", true), Math.min(left, CHUNK_BYTES));
                message = new JsonObject();
            }
        }

        @Override
        public PortClient finishWrite() {
            chunk(new JsonObject(), 1);
            return this;
        }

        private void chunk(JsonObject message, int bytes) {
            channel.text(message.put("id", lastId)
                    .put("base64", Base64.getEncoder().encodeToString(new byte[bytes]))
                    .encode());
        }

        @Override
        public Outcome outcome() {
            ChannelClient.Reply reply = channel.reply(lastId);
            return Outcome.ofHttp(reply.status(), reply.text());
        }

        @Override
        public void close() {
            channel.close();
        }
    }
}
