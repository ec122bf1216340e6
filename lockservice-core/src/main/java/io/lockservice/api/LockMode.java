package io.lockservice.api;

import java.util.Locale;
import java.util.Optional;

/** How a lock is held: by one session alone, or shared by several. */
public enum LockMode {
    /** One holder, such as a writer. */
    EXCLUSIVE("x"),
    /** Any number of holders, such as readers. */
    SHARED("s");

    private final String label = name().toLowerCase(Locale.ROOT);
    private final String letter;

    LockMode(String letter) {
        this.letter = letter;
    }

    /** The name used in JSON: {@code exclusive} or {@code shared}. */
    public String label() {
        return label;
    }

    /** Whether two sessions can hold a lock at the same time, one in this mode and one in {@code other}. */
    public boolean isCompatibleWith(LockMode other) {
        return this == SHARED && other == SHARED;
    }

    /** The name used in sequencers. */
    String letter() {
        return letter;
    }

    static Optional<LockMode> ofLetter(String letter) {
        for (LockMode mode : values()) {
            if (mode.letter.equals(letter)) {
                return Optional.of(mode);
            }
        }
        return Optional.empty();
    }
}
