package io.lockservice.server.http.connection;

import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.ProblemException;
import io.lockservice.check.Check;
import io.lockservice.server.admission.Caller;
import io.lockservice.server.admission.Limit;
import io.lockservice.server.admission.ReplyQueue;
import io.lockservice.server.http.request.Header;
import io.lockservice.server.http.request.Headers;
import io.lockservice.server.http.request.Numbers;
import io.lockservice.server.http.request.Target;
import io.lockservice.server.http.transport.OwnConnection;
import io.lockservice.server.http.transport.ReplyStream;
import io.lockservice.server.http.transport.RequestTransport;
import io.lockservice.server.security.Identity;
import io.lockservice.server.sockets.ClientSockets;
import io.lockservice.server.tls.CommonName;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.file.AsyncFile;
import io.vertx.core.file.OpenOptions;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.ServerWebSocket;
import io.vertx.core.net.impl.ConnectionBase;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** An HTTP request and its reply. Threading: the event loop of its connection. */
public final class HttpRequestTransport implements RequestTransport, OwnConnection {
    private static final CharSequence NO_SNIFF = HttpHeaders.createOptimized("X-Content-Type-Options");
    private static final CharSequence NO_SNIFF_VALUE = HttpHeaders.createOptimized("nosniff");
    /** Without this header, nginx holds back a stream until it has a few kilobytes. */
    private static final CharSequence NO_BUFFER = HttpHeaders.createOptimized("X-Accel-Buffering");

    private static final CharSequence NO_BUFFER_VALUE = HttpHeaders.createOptimized("no");
    private static final CharSequence CACHE = HttpHeaders.createOptimized("Cache-Control");
    private static final CharSequence CACHE_VALUE = HttpHeaders.createOptimized("no-cache");
    private static final CharSequence REVISION_NAME = HttpHeaders.createOptimized(REVISION);
    private static final CharSequence EPOCH_NAME = HttpHeaders.createOptimized(EPOCH);
    private static final CharSequence REPLICA_NAME = HttpHeaders.createOptimized(REPLICA);
    private static final CharSequence CELL_ID_NAME = HttpHeaders.createOptimized(CELL_ID);

    /** The headers of a reply and its objects. */
    private static final int HEAD_BYTES = 1 << 10;

    private static final int FILE_CHUNK_BYTES = 64 << 10;

    private final HttpServerRequest request;
    private final HttpServerResponse response;
    private final Headers headers;
    private final BodyReader bodies;

    private final Connections connections;
    private Caller caller;
    private boolean bodyHandled;
    private boolean waitsForTurn;
    private boolean closeAfterwards;

    /** Whether sending a file has failed. Vert.x reports the closed connection only later. */
    private boolean isFileBroken;

    private boolean mayWait = true;

    /** A transport for {@code request}, whose connection is not ending. The body may still be arriving. */
    public HttpRequestTransport(HttpServerRequest request, Connections connections, BodyReader bodies) {
        this.request = request;
        this.response = request.response();
        this.headers = Headers.of(request.headers());
        this.connections = connections;
        this.bodies = bodies;
        this.caller = connections.caller(request.connection());
    }

    // The request

    @Override
    public HttpMethod method() {
        return request.method();
    }

    @Override
    public Target target() {
        return Target.parse(request.uri());
    }

    @Override
    public Headers headers() {
        return headers;
    }

    @Override
    public Caller caller() {
        return caller;
    }

    /** The credentials of the request are checked. */
    public void by(Identity identity) {
        caller = caller.as(identity);
        connections.usedBy(request.connection(), caller);
    }

    /** Refuses a request if its end or its host is ambiguous. */
    public void checkHeaders() {
        checkEnd();
        if (headers.single(Header.HOST) == null && !request.version().equals(HttpVersion.HTTP_1_0)) {
            throw new ProblemException(Problem.badField("header:Host", "header Host is missing"));
        }
        if (request.authority() == null && !request.version().equals(HttpVersion.HTTP_1_0)) {
            throw new ProblemException(Problem.badField(
                    "header:Host", "header Host is not a host name or an address, with or without a port"));
        }
    }

    /**
     * Refuses a request if its end is ambiguous, because another server or a proxy might see the end elsewhere. Only
     * Content-Length alone, or one {@code Transfer-Encoding: chunked} alone, is clear.
     */
    public void checkEnd() {
        String encoding = headers.get(Header.TRANSFER_ENCODING);
        if (encoding == null) {
            return;
        }
        if (headers.isRepeated(Header.TRANSFER_ENCODING)
                || !encoding.equalsIgnoreCase("chunked")
                || headers.get(Header.CONTENT_LENGTH) != null) {
            throw unclearEnd();
        }
    }

    /**
     * The problem for a request with an ambiguous end. What follows could be its body or another request (RFC 9112,
     * section 6.3), so this method also stops reading, and the connection is closed after the reply.
     */
    public ProblemException unclearEnd() {
        bodyHandled = true;
        closeAfterwards = true;
        return new ProblemException(Problem.badField(
                "header:Transfer-Encoding",
                "send a body with Content-Length alone, or with Transfer-Encoding: chunked alone"));
    }

    /** The problem for a request on a connection for which there is no place. The connection is closed after the reply. */
    public ProblemException tooManyConnections() {
        closeAfterwards = true;
        return new ProblemException(Limit.CONNECTIONS.refusal());
    }

    /** The connection has a place that the next urgent request needs. So this one does not wait, and the connection ends with it. */
    public void leaveReserve() {
        mayWait = false;
        closeAfterwards = true;
    }

    @Override
    public boolean mayWait() {
        return mayWait;
    }

    /** Whether the connection closes after this request, so that no other request is read from it. */
    public boolean endsConnection() {
        return closeAfterwards;
    }

    // The body

    /** A Content-Length is always a number here, because the HTTP codec refuses anything else. */
    @Override
    public long bodyBytes() {
        String length = headers.get(Header.CONTENT_LENGTH);
        if (length != null) {
            return Numbers.parse(length.strip(), Header.CONTENT_LENGTH.field(), 0, Long.MAX_VALUE);
        }
        return headers.get(Header.TRANSFER_ENCODING) != null ? -1 : 0;
    }

    @Override
    public void readBody(int limitBytes, Consumer<byte[]> whole, Consumer<Problem> refused) {
        bodyHandled = true;
        if (limitBytes > 0 && waitsForContinue()) {
            response.writeContinue();
        }
        waitsForTurn =
                bodies.read(request, caller, bodyBytes(), limitBytes, read -> whole.accept(read.getBytes()), refused);
    }

    /** Ends a pause of the request, unless its body waits for its turn. That ends the pause by itself. */
    public void resume() {
        if (!waitsForTurn) {
            request.resume();
        }
    }

    /**
     * The client of a refused request may still be sending its body. The rest is discarded so that the connection can
     * be reused.
     */
    @Override
    public void discardBody() {
        if (bodyHandled || request.isEnded() || !hasDeclaredBody()) {
            return;
        }
        bodyHandled = true;
        if (waitsForContinue()) {
            // The client may or may not send the body now (RFC 9110, section 10.1.1).
            closeAfterwards = true;
        } else {
            bodies.discard(request, caller);
        }
    }

    private boolean hasDeclaredBody() {
        return headers.get(Header.CONTENT_LENGTH) != null || headers.get(Header.TRANSFER_ENCODING) != null;
    }

    private boolean waitsForContinue() {
        // HTTP/1.0 has no such response, but a proxy may have passed on the header (RFC 9110, section 10.1.1).
        return !request.version().equals(HttpVersion.HTTP_1_0)
                && "100-continue".equalsIgnoreCase(request.getHeader("Expect"));
    }

    // The reply

    @Override
    public void header(CharSequence name, String value) {
        response.putHeader(name, value);
    }

    /** The others, such as Date and those for cross-origin requests, belong to a refusal too. */
    @Override
    public void dropHeaders() {
        response.headers().remove("ETag").remove("Lockservice-Cacheable");
    }

    @Override
    public void state(long revision, long epoch, int replica) {
        response.putHeader(REVISION_NAME, Long.toString(revision));
        response.putHeader(EPOCH_NAME, Long.toString(epoch));
        response.putHeader(REPLICA_NAME, Integer.toString(replica));
    }

    @Override
    public void cellId(String id) {
        response.putHeader(CELL_ID_NAME, id);
    }

    @Override
    public void reply(int status, @Nullable Body body) {
        if (!isOver()) {
            counted(body == null ? 0 : body.bytes().length(), () -> send(status, body));
        }
    }

    /** Counts what {@code write} sends until the client has received it. A client may also send many requests before it reads. */
    private void counted(int bytes, Supplier<Future<Void>> write) {
        if (bytes < ReplyQueue.SMALL_BYTES && !response.writeQueueFull()) {
            var _ = write.get();
            return;
        }
        ReplyQueue.Reader reader = caller.replies();
        // The reader lives as long as the connection, so its action must not keep this request.
        HttpConnection connection = request.connection();
        reader.onCutOff(() -> close(connection));
        reader.waits(HEAD_BYTES + bytes);
        write.get().onComplete(_ -> reader.sent(HEAD_BYTES + bytes));
    }

    /** Returns the last part, see {@link ReplyQueue#PART_BYTES}. */
    private Buffer writeFirstParts(Buffer bytes) {
        int at = 0;
        for (; bytes.length() - at > ReplyQueue.PART_BYTES; at += ReplyQueue.PART_BYTES) {
            response.write(bytes.slice(at, at + ReplyQueue.PART_BYTES))
                    .onSuccess(_ -> caller.replies().sent(0));
        }
        return at == 0 ? bytes : bytes.slice(at, bytes.length());
    }

    @Override
    public void cutOff() {
        close(request.connection());
    }

    /** To close the connection through Vert.x would first wait until the client has read everything. */
    private static void close(HttpConnection connection) {
        var _ = ((ConnectionBase) connection).channelHandlerContext().close();
    }

    private Future<Void> send(int status, @Nullable Body body) {
        response.setStatusCode(status);
        // A client can show a renewed certificate only on a new connection.
        closeAfterwards |= status == ProblemCode.UNAUTHENTICATED.status() && reliesOnCertificate();
        response.putHeader(CACHE, CACHE_VALUE);
        if (closeAfterwards) {
            response.putHeader(HttpHeaders.CONNECTION, HttpHeaders.CLOSE);
        }
        Future<Void> sent = body == null ? response.end() : end(body);
        if (closeAfterwards) {
            sent.onComplete(_ -> request.connection().close());
        }
        return sent;
    }

    private boolean reliesOnCertificate() {
        @Nullable SSLSession session = ClientSockets.tlsOf(request.connection());
        return session != null
                && !request.headers().contains(HttpHeaders.AUTHORIZATION)
                && !CommonName.chainOfPeer(session).isEmpty();
    }

    private Future<Void> end(Body body) {
        type(body.type());
        // Vert.x does not set this header in the reply to a HEAD.
        response.putHeader(
                HttpHeaders.CONTENT_LENGTH, Integer.toString(body.bytes().length()));
        return response.end(method().equals(HttpMethod.HEAD) ? body.bytes() : writeFirstParts(body.bytes()));
    }

    private void type(String type) {
        response.putHeader(HttpHeaders.CONTENT_TYPE, type);
        response.putHeader(NO_SNIFF, NO_SNIFF_VALUE);
    }

    @Override
    public boolean isOver() {
        return isFileBroken || response.ended() || response.closed();
    }

    @Override
    public void whenGone(Runnable gone) {
        response.closeHandler(_ -> gone.run());
    }

    // The connection

    @Override
    public OwnConnection own() {
        return this;
    }

    @Override
    public ReplyStream stream(String type) {
        response.putHeader(CACHE, CACHE_VALUE);
        type(type);
        response.putHeader(NO_BUFFER, NO_BUFFER_VALUE);
        response.setChunked(true);
        return new ResponseStream();
    }

    /** Reads the file in chunks on other threads. Vert.x's own method reads and encrypts on this loop for as long as the client keeps up. */
    @Override
    public Future<Void> sendFile(String path, String type) {
        return Check.present(Vertx.currentContext(), "an event loop")
                .owner()
                .fileSystem()
                .open(path, new OpenOptions().setWrite(false).setCreate(false))
                .compose(file -> file.size()
                        .compose(bytes -> sendChunks(file, bytes, type))
                        // A read that the close interrupts would be logged as an error.
                        .eventually(() -> file.exceptionHandler(_ -> {}).close()));
    }

    private Future<Void> sendChunks(AsyncFile file, long bytes, String type) {
        if (isOver()) {
            return Future.succeededFuture();
        }
        response.putHeader(CACHE, CACHE_VALUE);
        response.putHeader(HttpHeaders.CONTENT_LENGTH, Long.toString(bytes));
        type(type);
        if (method().equals(HttpMethod.HEAD)) {
            return response.end();
        }
        return file.setReadBufferSize(FILE_CHUNK_BYTES)
                .pipe()
                .endOnFailure(false)
                .to(response)
                .recover(cause -> {
                    isFileBroken = true;
                    cutOff();
                    // A client that has all bytes may leave before the pipe sees the end of the file.
                    return response.bytesWritten() == bytes ? Future.succeededFuture() : Future.failedFuture(cause);
                });
    }

    @Override
    public void sendInterim() {
        // HTTP/1.0 has no interim responses. Clients of HTTP/1.1 must skip any number of them (RFC 9110, section 15.2).
        if (!isOver() && !response.headWritten() && !request.version().equals(HttpVersion.HTTP_1_0)) {
            response.writeContinue();
        }
    }

    @Override
    public Future<ServerWebSocket> toWebSocket() {
        return request.toWebSocket();
    }

    @Override
    public Runnable becameChannel() {
        bodies.answered(request);
        return connections.becameChannel(request.connection());
    }

    private final class ResponseStream implements ReplyStream {
        @Override
        public void write(Buffer bytes) {
            if (!response.ended() && !response.closed()) {
                counted(bytes.length(), () -> response.write(writeFirstParts(bytes)));
            }
        }

        @Override
        public void end(Buffer bytes) {
            if (!response.ended() && !response.closed()) {
                response.end(bytes);
            }
        }

        @Override
        public boolean isFull() {
            return response.writeQueueFull();
        }

        @Override
        public void onDrain(Runnable next) {
            response.drainHandler(_ -> next.run());
        }
    }
}
