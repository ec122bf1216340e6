package io.lockservice.server.security;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSVerifier;
import com.nimbusds.jose.jca.JCAContext;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.OctetKeyPair;
import com.nimbusds.jose.util.Base64URL;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.Signature;
import java.security.interfaces.EdECPublicKey;
import java.security.spec.X509EncodedKeySpec;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Checks signatures of Ed25519 and Ed448 with the JDK. The verifier of Nimbus needs the library Tink, and knows only Ed25519. */
record EdwardsVerifier(EdECPublicKey key) implements JWSVerifier {
    /** What stands before the bytes of a key in the format of X.509 (RFC 8410, section 4). */
    private static final Map<Curve, String> PREFIXES =
            Map.of(Curve.Ed25519, "302a300506032b6570032100", Curve.Ed448, "3043300506032b6571033a00");

    /** The key in a JWK (RFC 8037). */
    static PublicKey keyOf(OctetKeyPair jwk) throws GeneralSecurityException {
        @Nullable String prefix = PREFIXES.get(jwk.getCurve());
        if (prefix == null) {
            throw new IllegalArgumentException("has the curve " + jwk.getCurve() + ", which is not for signatures");
        }
        HexFormat hex = HexFormat.of();
        return KeyFactory.getInstance("EdDSA")
                .generatePublic(new X509EncodedKeySpec(hex.parseHex(prefix + hex.formatHex(jwk.getDecodedX()))));
    }

    /** RFC 9864 replaces the name {@code EdDSA} by that of the curve. */
    @Override
    public Set<JWSAlgorithm> supportedJWSAlgorithms() {
        return Set.of(JWSAlgorithm.EdDSA, JWSAlgorithm.parse(key.getParams().getName()));
    }

    @Override
    public boolean verify(JWSHeader header, byte[] signed, Base64URL signature) {
        try {
            Signature check = Signature.getInstance("EdDSA");
            check.initVerify(key);
            check.update(signed);
            return check.verify(signature.decode());
        } catch (GeneralSecurityException malformed) {
            return false;
        }
    }

    @Override
    public JCAContext getJCAContext() {
        return new JCAContext();
    }
}
