package io.lockservice.server.tls;

import io.lockservice.server.config.CellConfig.Tls;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslProvider;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.security.PublicKey;
import java.security.interfaces.ECPublicKey;

/** Chooses the implementation of TLS. BoringSSL is faster than the JDK's, but it is not the default, because it knows fewer kinds of keys. */
final class Engines {
    private static final Logger LOG = System.getLogger(ReplicaTls.class.getName());
    private static final int LARGEST_CURVE_BITS = 384;

    private Engines() {}

    /** Throws a {@code ConfigException} if the other replicas could not check {@code ownKey} with the engine that the file names. */
    static SslProvider of(Tls files, PublicKey ownKey) {
        if (!files.boringSsl()) {
            return SslProvider.JDK;
        }
        boolean isKnown = ownKey instanceof ECPublicKey curve
                ? curve.getParams().getOrder().bitLength() <= LARGEST_CURVE_BITS
                : ownKey.getAlgorithm().equals("RSA");
        if (!isKnown) {
            throw files.keyFile().error("does not work with BoringSSL; use RSA, P-256 or P-384, or remove tls.engine");
        }
        if (!OpenSsl.isAvailable()) {
            LOG.log(
                    Level.WARNING,
                    "TLS uses the JDK, because BoringSSL cannot be loaded. It needs the runnable jar on Linux, and a temporary"
                            + " directory or the script faster-start: {0}",
                    OpenSsl.unavailabilityCause().toString());
            return SslProvider.JDK;
        }
        return SslProvider.OPENSSL;
    }
}
