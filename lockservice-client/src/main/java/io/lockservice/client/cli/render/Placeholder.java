package io.lockservice.client.cli.render;

import io.lockservice.api.Name;
import io.lockservice.api.ProblemException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What stands between the braces of a template.
 *
 * @param argument the name of the service or file, or the key of the metadata; otherwise empty
 * @param tag the tag that the instances of a service must have; empty for all
 * @param isRaw whether the template asks for the text as it is
 */
record Placeholder(Kind kind, String argument, String tag, boolean isRaw) {
    private static final Pattern FORM = Pattern.compile("(raw +)?(\\S+)(?: +(.+))?");
    private static final Pattern WITH_TAG = Pattern.compile("(.+?) +tag +(.+)");

    enum Kind {
        SERVICE("service"),
        FILE("file"),
        META("meta"),
        ID("id"),
        ADDRESS("address"),
        PORT("port"),
        HOST_AND_PORT("hostAndPort"),
        IP_AND_PORT("ipAndPort"),
        WEIGHT("weight"),
        TAGS("tags");

        private final String word;

        Kind(String word) {
            this.word = word;
        }

        private boolean hasArgument() {
            return this == SERVICE || this == FILE || this == META;
        }
    }

    /** Throws an {@link IllegalArgumentException} that says what to write instead. */
    static Placeholder of(String text) {
        Matcher form = FORM.matcher(text);
        if (!form.matches()) {
            throw unknown(text);
        }
        String argument = form.group(3) == null ? "" : form.group(3);
        Kind kind = Stream.of(Kind.values())
                .filter(each -> each.word.equals(form.group(2)) && each.hasArgument() != argument.isEmpty())
                .findFirst()
                .orElseThrow(() -> unknown(text));
        boolean isRaw = form.group(1) != null;
        Matcher tagged = WITH_TAG.matcher(argument);
        Placeholder parsed = kind == Kind.SERVICE && tagged.matches()
                ? new Placeholder(kind, tagged.group(1), tagged.group(2), isRaw)
                : new Placeholder(kind, argument, "", isRaw);
        parsed.checkName();
        return parsed;
    }

    private void checkName() {
        if (kind == Kind.FILE && !argument.startsWith("/ls/")) {
            throw new IllegalArgumentException(
                    "'" + argument + "' is not a file of the cell; names start with /ls/local/");
        }
        if (kind != Kind.SERVICE) {
            return;
        }
        // A mistyped `tag` would otherwise be a service without instances.
        if (argument.contains("/") || argument.contains(" ")) {
            throw new IllegalArgumentException(
                    "'" + argument + "' is not a service; write `service web`, or `service web tag blue`");
        }
        try {
            Name.checkComponent(argument);
        } catch (ProblemException invalid) {
            throw new IllegalArgumentException(
                    "'" + argument + "' is not a service: " + invalid.problem().detail(), invalid);
        }
    }

    private static IllegalArgumentException unknown(String text) {
        return new IllegalArgumentException(
                "{{" + text + "}} is unknown; write `service NAME`, `service NAME tag TAG` or"
                        + " `file NAME`, and within a service id, address, port, hostAndPort, ipAndPort, weight, tags or `meta KEY`");
    }
}
