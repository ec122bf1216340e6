package io.lockservice.server.security;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import io.lockservice.process.Waiting;
import io.lockservice.server.FreePorts;
import io.lockservice.server.tls.TestAuthority;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.PemKeyCertOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** An issuer of JWTs on this machine, with HTTPS, a CA of its own, and discovery. */
final class IssuerServer implements AutoCloseable {
    final Path authority;

    /** The header Authorization of each request for the keys. */
    final List<String> fetches = new CopyOnWriteArrayList<>();

    private final Vertx vertx = Vertx.vertx();
    private final int port = FreePorts.take(1).get(0);
    private final Map<String, Handler<HttpServerResponse>> replies = new ConcurrentHashMap<>();
    private final PemKeyCertOptions own;
    private ECKey key = newKey();

    IssuerServer(Path directory) throws Exception {
        TestAuthority signer = new TestAuthority("issuer");
        authority = signer.write(Files.createDirectories(directory));
        signer.sign("issuer").write(directory, "server");
        announce(name(), name() + "keys");
        publishKey();
        own = new PemKeyCertOptions().setCertPath(directory + "/server.pem").setKeyPath(directory + "/server.key");
        listen("127.0.0.1");
    }

    void listen(String host) {
        Waiting.result(
                vertx.createHttpServer(new HttpServerOptions().setSsl(true).setKeyCertOptions(own))
                        .requestHandler(this::answer)
                        .listen(port, host));
    }

    private void answer(HttpServerRequest request) {
        if (request.path().equals("/keys")) {
            fetches.add(String.valueOf(request.getHeader("Authorization")));
        }
        replies.getOrDefault(
                        request.path(), response -> response.setStatusCode(404).end())
                .handle(request.response());
    }

    /** With a slash at the end, as some issuers have. */
    String name() {
        return "https://127.0.0.1:" + port + "/";
    }

    void announce(String issuer, String keys) {
        replies.put(
                "/.well-known/openid-configuration",
                response -> response.end(
                        JsonObject.of("issuer", issuer, "jwks_uri", keys).encode()));
    }

    void answerForKeys(Handler<HttpServerResponse> reply) {
        replies.put("/keys", reply);
    }

    /** Sends a body without an end, and is never silent for long. */
    void trickle() {
        answerForKeys(response -> {
            response.setChunked(true);
            long timer = vertx.setPeriodic(50, tick -> response.write(" "));
            response.closeHandler(closed -> vertx.cancelTimer(timer));
        });
    }

    void publishKey() {
        String set = new JWKSet(key).toString();
        answerForKeys(response -> response.end(set));
    }

    void changeKey() throws JOSEException {
        key = newKey();
        publishKey();
    }

    private static ECKey newKey() throws JOSEException {
        return new ECKeyGenerator(Curve.P_256).keyIDFromThumbprint(true).generate();
    }

    String token(String subject) throws JOSEException {
        return token(name(), subject, 3_600);
    }

    String token(String issuer, String subject, long secondsLeft) throws JOSEException {
        long end = System.currentTimeMillis() / 1_000 + secondsLeft;
        JWSObject token = new JWSObject(
                new JWSHeader.Builder(JWSAlgorithm.ES256).keyID(key.getKeyID()).build(),
                new Payload(JsonObject.of("iss", issuer, "sub", subject, "aud", "cell", "exp", end)
                        .encode()));
        token.sign(new ECDSASigner(key));
        return token.serialize();
    }

    void stop() {
        Waiting.result(vertx.close());
    }

    @Override
    public void close() {
        stop();
    }
}
