package io.lockservice.server.http;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.interfaces.RSAPublicKey;
import java.util.Base64;

/** A login service that issues JSON Web Tokens (RFC 7519), with a key of its own. */
final class TestIssuer {
    static final String NAME = "https://login.example";

    private static final int BITS = 2_048;

    /** Tests share these two, because generating an RSA key can take seconds. */
    static final TestIssuer ONE = new TestIssuer();

    static final TestIssuer OTHER = new TestIssuer();

    private final KeyPair keys;

    private TestIssuer() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
            generator.initialize(BITS);
            keys = generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }

    /** Writes the public key as a JWKS file, after those of {@code others}. */
    Path writeKeys(Path directory, TestIssuer... others) throws IOException {
        JsonArray all = new JsonArray().add(new JsonObject().put("kty", "of-the-future"));
        for (TestIssuer other : others) {
            all.add(other.jwk());
        }
        return Files.writeString(
                directory.resolve("keys"),
                new JsonObject().put("keys", all.add(jwk())).encodePrettily());
    }

    private JsonObject jwk() {
        RSAPublicKey key = (RSAPublicKey) keys.getPublic();
        return new JsonObject()
                .put("kty", "RSA")
                .put("use", "sig")
                .put("n", base64(unsigned(key.getModulus())))
                .put("e", base64(unsigned(key.getPublicExponent())));
    }

    /** Writes the public key in PEM format, into the same file. */
    Path writePem(Path directory) throws IOException {
        String body = Base64.getMimeEncoder(64, new byte[] {'\n'})
                .encodeToString(keys.getPublic().getEncoded());
        return Files.writeString(
                directory.resolve("keys"), "-----BEGIN PUBLIC KEY-----\n" + body + "\n-----END PUBLIC KEY-----\n");
    }

    String sign(String subject, long secondsLeft) {
        return sign(claims(subject, secondsLeft));
    }

    JsonObject claims(String subject, long secondsLeft) {
        return new JsonObject()
                .put("iss", NAME)
                .put("aud", new JsonArray().add("other").add("lockservice"))
                .put("sub", subject)
                .put("exp", System.currentTimeMillis() / 1_000 + secondsLeft);
    }

    String sign(JsonObject claims) {
        String signed = part(new JsonObject().put("alg", "RS256")) + "." + part(claims);
        try {
            Signature signature = Signature.getInstance("SHA256withRSA");
            signature.initSign(keys.getPrivate());
            signature.update(signed.getBytes(StandardCharsets.US_ASCII));
            return signed + "." + base64(signature.sign());
        } catch (GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }

    /** A token that says that it needs no signature. */
    String unsigned(String subject) {
        return part(new JsonObject().put("alg", "none")) + "." + part(claims(subject, 60)) + ".";
    }

    private static String part(JsonObject json) {
        return base64(json.encode().getBytes(StandardCharsets.UTF_8));
    }

    private static String base64(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    private static byte[] unsigned(BigInteger number) {
        byte[] bytes = number.toByteArray();
        return bytes[0] == 0 ? java.util.Arrays.copyOfRange(bytes, 1, bytes.length) : bytes;
    }
}
