package io.lockservice.api;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Describes a grant so that others can check it (Burrows, section 2.4). Sent as one opaque string without spaces:
 * {@code <mode>-<instance>-<lock generation>-<token>:<name>}, with {@code x} for exclusive and {@code s} for shared.
 *
 * @param name the lock's node, with the cell's real name
 * @param mode how it is held
 * @param instance the node's instance
 * @param lockGeneration the node's lock generation at the grant
 * @param token the grant's token
 */
public record Sequencer(String name, LockMode mode, long instance, long lockGeneration, long token) {
    /** Matches the text form of a sequencer. It allows three characters for each byte of the name, because of percent-encoding. */
    private static final Pattern TEXT_FORMAT =
            Pattern.compile("([a-z])-(\\d{1,18})-(\\d{1,18})-(\\d{1,18}):(/ls/.{1,3068})");

    /**
     * Parses the text form. Empty if {@code text} is not a sequencer. Does not check whether the sequencer is valid.
     */
    public static Optional<Sequencer> parse(String text) {
        Matcher parts = TEXT_FORMAT.matcher(text);
        if (!parts.matches()) {
            return Optional.empty();
        }
        Optional<LockMode> mode = LockMode.ofLetter(parts.group(1));
        String name;
        try {
            name = PercentText.decode(parts.group(5));
        } catch (ProblemException e) {
            return Optional.empty();
        }
        return mode.map(lockMode -> new Sequencer(
                name,
                lockMode,
                Long.parseLong(parts.group(2)),
                Long.parseLong(parts.group(3)),
                Long.parseLong(parts.group(4))));
    }

    /** The text form. It is visible ASCII only, so that it fits into an HTTP header. */
    @Override
    public String toString() {
        return mode.letter() + "-" + instance + "-" + lockGeneration + "-" + token + ":" + PercentText.encode(name);
    }
}
