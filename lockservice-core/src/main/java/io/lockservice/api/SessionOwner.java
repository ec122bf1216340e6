package io.lockservice.api;

import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a session's owner in the session's id, so that any replica can check ownership without reading the replicated state. The id ends
 * with a suffix that contains a hash of the owning principal. The id of an anonymous session has no suffix, and everyone who knows the id
 * may use the session.
 */
public final class SessionOwner {
    /** What {@link #of} returns for an anonymous session. */
    public static final String ANONYMOUS = "";

    private static final char DASH = '-';

    /**
     * The number of base-32 digits in a principal's hash. They encode 100 bits, enough that nobody can find another principal with the same
     * hash.
     */
    private static final int HASH_CHARS = 20;

    private static final String BASE32_DIGITS = "0123456789abcdefghijklmnopqrstuv";

    /**
     * The suffixes of recent principals, by their hash codes. Almost every authenticated request needs one, and SHA-256 is slow. Threads
     * need no lock for this cache, because its entries are immutable and a lost entry is only computed again.
     */
    private static final @Nullable Suffix[] RECENT = new Suffix[256];

    private record Suffix(String principal, String text) {}

    private SessionOwner() {}

    /** Builds the id of a session of {@code principal}. {@code random} must be unguessable, and must contain no dash. */
    public static String id(String random, String principal) {
        return random + endFor(principal);
    }

    /**
     * Returns the suffix that marks a session id as owned by {@code principal}: a dash and the hash of the principal. It is empty for the
     * anonymous principal.
     */
    public static String endFor(String principal) {
        return principal.equals(ClientCall.ANONYMOUS) ? ANONYMOUS : suffixOf(principal);
    }

    /** Whether {@code principal} may use {@code session}. */
    public static boolean mayUse(String session, String principal) {
        return !isOwned(session) || isOf(principal).test(session);
    }

    /** Whether both sessions belong to the same principal. */
    public static boolean isSame(String first, String second) {
        return of(first).equals(of(second));
    }

    /** Whether {@code session} ends with its owner's hash, which means that it is not anonymous. */
    public static boolean isOwned(String session) {
        return !of(session).isEmpty();
    }

    /** Appends the hash of the session's owner to a client name, so that equal client names of different principals can be told apart. */
    public static String client(String session, String client) {
        // An anonymous session has no hash to append, so it could try to impersonate a principal by choosing a client
        // name that already ends in that principal's hash. Appending a dash to such a name prevents this.
        return isOwned(session) || !isOwned(client) ? client + of(session) : client + DASH;
    }

    /** Returns a test for whether a session id belongs to {@code principal}. */
    public static Predicate<String> isOf(String principal) {
        String suffix = suffixOf(principal);
        return session -> session.endsWith(suffix);
    }

    /** Returns the suffix of a session id that identifies the owner; empty for an anonymous session. */
    public static String of(String session) {
        int dash = session.length() - HASH_CHARS - 1;
        boolean isOwned = dash >= 0 && session.charAt(dash) == DASH;
        for (int i = dash + 1; isOwned && i < session.length(); i++) {
            isOwned = BASE32_DIGITS.indexOf(session.charAt(i)) >= 0;
        }
        return isOwned ? session.substring(dash) : ANONYMOUS;
    }

    private static String suffixOf(String principal) {
        int index = Math.floorMod(principal.hashCode(), RECENT.length);
        Suffix suffix = RECENT[index];
        if (suffix == null || !suffix.principal().equals(principal)) {
            suffix = new Suffix(principal, DASH + hash(principal));
            RECENT[index] = suffix;
        }
        return suffix.text();
    }

    private static String hash(String principal) {
        byte[] hash = Sha256.of(principal);
        StringBuilder text = new StringBuilder(HASH_CHARS);
        for (int i = 0; i < HASH_CHARS; i++) {
            text.append(BASE32_DIGITS.charAt(hash[i] & 31));
        }
        return text.toString();
    }
}
