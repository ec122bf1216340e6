package io.lockservice.server.http.resource;

import java.security.SecureRandom;

/** Random text that cannot be guessed, for the ids of sessions and handles. Thread-safe. */
public final class RandomIds {
    /** 32 characters, without those that are easily confused: l and 1, o and 0. */
    private static final String LETTERS = "abcdefghijkmnpqrstuvwxyz23456789";

    private final SecureRandom random = new SecureRandom();

    /** {@code first}, followed by {@code chars} random characters with 5 bits each. */
    public String next(char first, int chars) {
        StringBuilder text = new StringBuilder(1 + chars).append(first);
        byte[] bytes = new byte[chars];
        random.nextBytes(bytes);
        for (byte each : bytes) {
            text.append(LETTERS.charAt(each & 31));
        }
        return text.toString();
    }
}
