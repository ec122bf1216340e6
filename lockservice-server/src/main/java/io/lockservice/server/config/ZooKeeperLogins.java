package io.lockservice.server.config;

import java.nio.file.Path;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/**
 * Who the clients of the ZooKeeper ports are: the keys of the section {@code zookeeper} that are not numbers.
 *
 * @param plainPrincipal the principal of the clients without TLS, or null for none
 * @param requireCertificate false if TLS clients without a certificate get {@code plainPrincipal} too
 * @param jaasFile the file with the SASL passwords or the keytab, or null for none. {@code {id}} stands for the id of the replica
 * @param requireSasl whether a client must log in by SASL before any other request
 * @param superusers the logins to which no ACL of a znode applies, each as {@code scheme:name}
 * @param removesHost whether the name of a Kerberos principal in ACLs lacks the host
 * @param removesRealm whether it lacks the realm
 */
public record ZooKeeperLogins(
        @Nullable String plainPrincipal,
        boolean requireCertificate,
        @Nullable Path jaasFile,
        boolean requireSasl,
        Set<String> superusers,
        boolean removesHost,
        boolean removesRealm) {
    /** What holds without the section. */
    public static final ZooKeeperLogins DEFAULT = new ZooKeeperLogins(null, true, null, false, Set.of(), false, false);

    static final String SUPERUSERS = "give sasl:NAME, digest:USER:HASH or x509:SUBJECT, in quotes if it has a comma";

    private static final String X509 = "x509:";
    private static final Pattern SUPERUSER = Pattern.compile("(sasl|x509):\\S.*|digest:[^:]*:[A-Za-z0-9+/]{27}=");

    /** Throws an {@link IllegalArgumentException} if a superuser is no login. */
    public ZooKeeperLogins {
        superusers = superusers.stream().map(ZooKeeperLogins::superuser).collect(Collectors.toUnmodifiableSet());
    }

    /** The message does not quote the text, which may have a password in the place of its hash. */
    private static String superuser(String written) {
        String login = written.strip();
        if (!SUPERUSER.matcher(login).matches()) {
            throw new IllegalArgumentException(
                    login.startsWith("digest:")
                            ? "an entry has no hash; give digest:USER:HASH, where HASH is the SHA-1 of USER:PASSWORD in Base64"
                            : "an entry is no login; " + SUPERUSERS);
        } else if (!login.startsWith(X509)) {
            return login;
        }
        try {
            return X509 + new X500Principal(login.substring(X509.length())).getName();
        } catch (IllegalArgumentException wrong) {
            throw new IllegalArgumentException(
                    ConfigException.quoted(login)
                            + " has no subject of a certificate; write it such as 'x509:CN=admin,O=Example'",
                    wrong);
        }
    }

    /** The JAAS file of one replica, or null if there is none. */
    public @Nullable ConfiguredFile jaasFileOf(int replicaId) {
        return jaasFile == null
                ? null
                : new ConfiguredFile(CellConfig.Tls.path(jaasFile, replicaId), "zookeeper.jaasFile");
    }
}
