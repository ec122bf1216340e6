package io.lockservice.server.tls;

import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** The common name of a certificate says whose it is: {@code replica-<id>}, or the principal of a client. */
public final class CommonName {
    private static final Pattern REPLICA = Pattern.compile("replica-[1-9][0-9]{0,2}");

    private CommonName() {}

    /**
     * The name of the caller at the other end of a connection. The handshake has verified its certificate.
     *
     * @param session null for a connection without TLS
     * @return null if the caller has not sent a certificate, or one without a clear common name
     */
    public static @Nullable String ofPeer(@Nullable SSLSession session) {
        List<X509Certificate> chain = session == null ? List.of() : chainOfPeer(session);
        return chain.isEmpty() ? null : of(chain.getFirst());
    }

    /** The certificates that the other end of a connection has sent, its own first. Empty if it has sent none. */
    public static List<X509Certificate> chainOfPeer(SSLSession session) {
        try {
            return Arrays.stream(session.getPeerCertificates())
                    .map(X509Certificate.class::cast)
                    .toList();
        } catch (SSLPeerUnverifiedException none) {
            return List.of();
        }
    }

    /** The certificate's name. Null if it has none or several, because then it is not clear whose it is. */
    static @Nullable String of(X509Certificate certificate) {
        List<Object> names = new ArrayList<>();
        try {
            for (Rdn part : new LdapName(certificate.getSubjectX500Principal().getName()).getRdns()) {
                @Nullable Attribute name = part.toAttributes().get("CN");
                for (int i = 0; name != null && i < name.size(); i++) {
                    names.add(name.get(i));
                }
            }
        } catch (NamingException unreadable) {
            return null;
        }
        return names.size() == 1 && names.getFirst() instanceof String only && !only.isBlank() ? only : null;
    }

    static boolean isReplica(String name) {
        return REPLICA.matcher(name).matches();
    }

    /** The name in the certificate of a replica. */
    static String ofReplica(int id) {
        return "replica-" + id;
    }
}
