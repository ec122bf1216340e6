package io.lockservice.client.credentials;

import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Says in plain words why a connection with TLS failed. The exceptions only name the step that failed. */
public final class TlsFailure {
    /** Netty and the JDK have no common type for this. */
    private static final Pattern PLAIN = Pattern.compile("not an SSL/TLS record|unrecognized SSL message");

    private static final Pattern OTHER_HOST = Pattern.compile("No (subject alternative|name matching)");

    /** The alerts about a client's certificate (RFC 8446, section 6.2). */
    private static final Pattern REFUSED = Pattern.compile("fatal alert: .*(certificate|unknown_ca|access_denied).*");

    private static final String UNTRUSTED =
            "its certificate was not signed by a CA that this client trusts; give the client the certificate of the cell's CA";

    private TlsFailure() {}

    /** Whether a transport reports a replica's certificate of an unknown CA. A channel passes on only the words. */
    public static boolean isUntrusted(Throwable reported) {
        return String.valueOf(reported.getMessage()).contains(UNTRUSTED);
    }

    /** The reason for people, or the exception's own message if it is not about TLS. */
    public static String message(Throwable failure) {
        String reason = reason(failure);
        String message = reason == null ? failure.getMessage() : reason;
        return message == null ? failure.getClass().getSimpleName() : message;
    }

    /** The reason for people; null if the failure is not about TLS. */
    public static @Nullable String reason(Throwable failure) {
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        String message = String.valueOf(root.getMessage());
        if (root instanceof CertificateExpiredException) {
            return "its certificate has expired (" + message + "); renew it";
        }
        if (root instanceof CertificateNotYetValidException) {
            return "its certificate is not valid yet (" + message + "); check the clocks";
        }
        if (root instanceof CertPathBuilderException || root instanceof CertPathValidatorException) {
            return UNTRUSTED;
        }
        if (root instanceof CertificateException) {
            return OTHER_HOST.matcher(message).lookingAt()
                    ? "its certificate is not valid for this host; use an address that is in the certificate, or renew it with"
                            + " this host"
                    : "its certificate cannot be used (" + message + ")";
        }
        if (PLAIN.matcher(message).find()) {
            return "it does not use TLS; write http:// instead of https://, or turn on TLS there";
        }
        return REFUSED.matcher(message).find()
                ? "it rejects this client's certificate, or requires one (" + message + ")"
                : null;
    }
}
