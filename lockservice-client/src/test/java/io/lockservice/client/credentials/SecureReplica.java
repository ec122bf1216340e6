package io.lockservice.client.credentials;

import static io.lockservice.process.Waiting.result;

import io.lockservice.client.certs.CertificateDirectory;
import io.lockservice.text.HostPort;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.ServerWebSocket;
import io.vertx.core.http.ServerWebSocketHandshake;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** A server with TLS that answers as a replica does, and tells each client who it is by its certificate and its token. */
public final class SecureReplica {
    private static final int TEMPORARY_REDIRECT = 307;
    private static final String HELLO =
            "{\"hello\":{\"cell\":\"local\",\"replica\":1,\"windowBytes\":262144,\"maxRequests\":1024}}";

    /** The {@code Authorization} headers of channels. */
    public final List<String> channels = new CopyOnWriteArrayList<>();

    private final String host;
    private final HttpServer server;
    private volatile @Nullable String elsewhere;

    /** Starts it on 127.0.0.1 with the certificate of {@code replica-1}. Clients may have one of the same authority. */
    public SecureReplica(Vertx vertx, CertificateDirectory certificates) {
        this(vertx, certificates, "127.0.0.1");
    }

    SecureReplica(Vertx vertx, CertificateDirectory certificates, String host) {
        this.host = host;
        HttpServerOptions options = new HttpServerOptions()
                .addWebSocketSubProtocol("lockservice.v1")
                .setSsl(true)
                .setClientAuth(ClientAuth.REQUEST)
                .setKeyCertOptions(keys(certificates))
                .setTrustOptions(new PemTrustOptions()
                        .addCertPath(certificates.authority().toString()));
        server = result(vertx.createHttpServer(options)
                .webSocketHandshakeHandler(this::upgrade)
                .webSocketHandler(this::channel)
                .requestHandler(this::http)
                .listen(0, host));
    }

    private static PemKeyCertOptions keys(CertificateDirectory certificates) {
        return new PemKeyCertOptions()
                .setCertPath(certificates.certificate("replica-1").toString())
                .setKeyPath(certificates.key("replica-1").toString());
    }

    /** Its port. */
    public int port() {
        return server.actualPort();
    }

    /** Its address. */
    public String url() {
        return "https://" + HostPort.of(host, port());
    }

    /** Answers everything with a redirect from now on. */
    public void redirectTo(String url) {
        elsewhere = url;
    }

    private void upgrade(ServerWebSocketHandshake handshake) {
        if (elsewhere == null) {
            handshake.accept();
        } else {
            handshake.reject(TEMPORARY_REDIRECT);
        }
    }

    private void http(HttpServerRequest request) {
        if (elsewhere != null) {
            request.response()
                    .setStatusCode(TEMPORARY_REDIRECT)
                    .putHeader("Location", elsewhere + request.uri())
                    .end();
            return;
        }
        request.response()
                .putHeader("Lockservice-Replica", "1")
                .putHeader("Content-Type", "application/json")
                .end(answer(request.sslSession(), request.getHeader("Authorization"), "http"));
    }

    private void channel(ServerWebSocket socket) {
        String authorization = String.valueOf(socket.headers().get("Authorization"));
        channels.add(authorization);
        socket.textMessageHandler(text -> {
            JsonObject request = new JsonObject(text);
            if (request.containsKey("method")) {
                socket.writeTextMessage("{\"id\":" + request.getLong("id")
                        + ",\"status\":200,\"headers\":{\"Lockservice-Replica\":\"1\"},\"body\":"
                        + answer(socket.sslSession(), authorization, "channel") + "}");
            }
        });
        socket.writeTextMessage(HELLO);
    }

    private static Buffer answer(SSLSession session, @Nullable String authorization, String by) {
        return new JsonObject()
                .put("client", name(session))
                .put("authorization", String.valueOf(authorization))
                .put("by", by)
                .toBuffer();
    }

    private static String name(SSLSession session) {
        try {
            return ((X509Certificate) session.getPeerCertificates()[0])
                    .getSubjectX500Principal()
                    .getName();
        } catch (SSLPeerUnverifiedException e) {
            return "nobody";
        }
    }
}
