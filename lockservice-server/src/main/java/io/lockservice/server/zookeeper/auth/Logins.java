package io.lockservice.server.zookeeper.auth;

import io.lockservice.api.Ledger;
import io.lockservice.api.Name;
import io.lockservice.api.Request;
import io.lockservice.api.Stat;
import io.lockservice.server.zookeeper.wire.ErrorReply;
import io.lockservice.server.zookeeper.wire.FrameWriter;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import javax.security.auth.login.LoginException;
import org.jspecify.annotations.Nullable;

/** Who the client of one connection is for the ACLs of znodes: its address, its certificate, and the logins that it has added. */
public final class Logins {
    /** Each write repeats the logins in the log. */
    private static final int MAX_BYTES = 16 << 10;

    private final Set<String> superusers;
    private final String host;
    private final String address;

    /** What the scheme {@code auth} stands for. */
    private final List<ZnodeAcl.Id> ids = new ArrayList<>(0);

    private int idBytes;
    private @Nullable String superuser;

    /**
     * @param host the client's IP address
     * @param certificates its chain, which the cell has accepted. Empty if it has none
     */
    public Logins(Set<String> superusers, String host, List<X509Certificate> certificates) {
        this.superusers = superusers;
        this.host = host;
        IpRange own = IpRange.of(host.replaceFirst("%.*", ""));
        this.address = own == null ? "" : own.first();
        if (!certificates.isEmpty()) {
            keep(new ZnodeAcl.Id(
                    ZnodeAcl.X509,
                    certificates.getFirst().getSubjectX500Principal().getName()));
        }
    }

    /** Does what {@code addauth} asks for. Any password is accepted: a wrong one is in no ACL. */
    public void add(String scheme, byte @Nullable [] secret) throws LoginException {
        if (scheme.equals(ZnodeAcl.DIGEST) && secret != null) {
            String user = new String(secret, StandardCharsets.UTF_8).split(":", 2)[0];
            add(new ZnodeAcl.Id(scheme, user + ":" + Base64.getEncoder().encodeToString(sha1(secret))));
        } else if (!scheme.equals(ZnodeAcl.IP) && !(scheme.equals(ZnodeAcl.X509) && has(scheme))) {
            throw new LoginException("addauth with the scheme '" + scheme
                    + "' has failed; a cell takes digest with USER:PASSWORD, ip, and x509"
                    + " from a client with a certificate");
        }
    }

    /** Adds the name that a {@link SaslExchange} has proved. */
    public void addSasl(String name) throws LoginException {
        add(new ZnodeAcl.Id(ZnodeAcl.SASL, name));
    }

    private void add(ZnodeAcl.Id id) throws LoginException {
        if (ids.contains(id)) {
            return;
        } else if (idBytes + id.word().length() > MAX_BYTES) {
            throw new LoginException(
                    "the names and hashes of its logins would have more than 16 KiB; use fewer logins on one connection");
        }
        keep(id);
    }

    private void keep(ZnodeAcl.Id id) {
        ids.add(id);
        idBytes += id.word().length();
        if (superuser == null && superusers.contains(id.scheme() + ":" + id.name())) {
            superuser = id.scheme() + ":" + userOf(id);
        }
    }

    /** The protocol prescribes this hash. */
    private static byte[] sha1(byte[] bytes) {
        try {
            return MessageDigest.getInstance("SHA-1").digest(bytes);
        } catch (NoSuchAlgorithmException missing) {
            throw new IllegalStateException("every JDK has SHA-1", missing);
        }
    }

    private static String userOf(ZnodeAcl.Id id) {
        return id.scheme().equals(ZnodeAcl.DIGEST)
                ? id.name().substring(0, id.name().indexOf(':'))
                : id.name();
    }

    private boolean has(String scheme) {
        return ids.stream().anyMatch(id -> id.scheme().equals(scheme));
    }

    public boolean hasSasl() {
        return has(ZnodeAcl.SASL);
    }

    /** The login that has made the client a superuser, without a hash. Null if it is none. */
    public @Nullable String superuser() {
        return superuser;
    }

    /** Writes the reply to {@code whoAmI}. */
    public void write(FrameWriter out) {
        out.int32(1 + ids.size() + (superuser == null ? 0 : 1))
                .text(ZnodeAcl.IP)
                .text(host);
        ids.forEach(id -> out.text(id.scheme()).text(userOf(id)));
        if (superuser != null) {
            out.text("super").text("");
        }
    }

    /** About the length of the {@link #words}. */
    public int bytes() {
        return address.length() + idBytes;
    }

    /** The value of the attribute for an ACL that this client sets. Throws an {@link ErrorReply} if it cannot have one. */
    public String attribute(ZnodeAcl acl) {
        return acl.attribute(ids);
    }

    /** The words in an ACL of which each gives this client the permission. A superuser needs none. */
    public List<String> words(ZnodeAcl.Permission permission) {
        if (superuser != null) {
            return List.of();
        }
        List<String> words = new ArrayList<>(2 + ids.size());
        words.add(permission.wordOfAll());
        words.add(permission.wordOf(address));
        ids.forEach(id -> words.add(permission.word(id)));
        return Collections.unmodifiableList(words);
    }

    /** The attribute that must have one of the {@link #words}. Empty for a superuser. */
    public String checkedAttribute() {
        return superuser == null ? ZnodeAcl.ATTRIBUTE : "";
    }

    public boolean may(ZnodeAcl.Permission permission, Stat stat) {
        Ledger ledger = stat.ledger();
        return ledger == null
                || !ledger.attributes().containsKey(checkedAttribute())
                || new Request.Expect(new Name(stat.name()), null, null, checkedAttribute(), words(permission))
                        .admits(ledger);
    }
}
