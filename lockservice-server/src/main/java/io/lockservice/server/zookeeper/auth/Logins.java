package io.lockservice.server.zookeeper.auth;

import io.lockservice.api.Ledger;
import io.lockservice.api.Name;
import io.lockservice.api.Request;
import io.lockservice.api.Stat;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/** The names and passwords that a client has added to its connection. They count only for the ACLs of znodes, not for those of the cell. */
public final class Logins {
    private static final int MOST = 16;
    private static final int MOST_BYTES = 512;

    private final List<ZnodeAcl.Id> ids = new ArrayList<>(0);

    /** Returns false if the scheme is not known. Any password is accepted: a wrong one is in no ACL. */
    public boolean add(String scheme, byte[] secret) {
        if (!scheme.equals(ZnodeAcl.DIGEST) || secret.length > MOST_BYTES) {
            return false;
        }
        String user = new String(secret, StandardCharsets.UTF_8).split(":", 2)[0];
        ZnodeAcl.Id id =
                new ZnodeAcl.Id(scheme, user + ":" + Base64.getEncoder().encodeToString(sha1(secret)));
        return ids.contains(id) || (ids.size() < MOST && ids.add(id));
    }

    /** The protocol prescribes this hash. */
    private static byte[] sha1(byte[] bytes) {
        try {
            return MessageDigest.getInstance("SHA-1").digest(bytes);
        } catch (NoSuchAlgorithmException missing) {
            throw new IllegalStateException("every JDK has SHA-1", missing);
        }
    }

    /** About the length of the {@link #words}. */
    public int bytes() {
        int bytes = 0;
        for (int i = 0; i < ids.size(); i++) {
            bytes += ids.get(i).scheme().length() + ids.get(i).name().length();
        }
        return bytes;
    }

    public List<ZnodeAcl.Id> ids() {
        return ids;
    }

    /** The words in an ACL of which each gives this client the permission. */
    public List<String> words(ZnodeAcl.Permission permission) {
        List<String> words = new ArrayList<>(1 + ids.size());
        words.add(permission.wordOfAll());
        ids.forEach(id -> words.add(permission.word(id)));
        return words;
    }

    public boolean may(ZnodeAcl.Permission permission, Stat stat) {
        Ledger ledger = stat.ledger();
        return ledger == null
                || ledger.attributes().isEmpty()
                || new Request.Expect(new Name(stat.name()), null, null, ZnodeAcl.ATTRIBUTE, words(permission))
                        .admits(ledger);
    }
}
