package io.lockservice.client.cli.render;

import io.lockservice.api.Name;
import io.lockservice.api.ProblemException;
import io.lockservice.client.registry.ServiceInstance;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What stands between the braces of a template.
 *
 * @param argument the name of the service, file or directory, or the key of the metadata; otherwise empty
 * @param tags an instance must have all of them
 * @param isRaw whether the template asks for the text as it is
 */
record Placeholder(Kind kind, String argument, List<String> tags, boolean isRaw) {
    private static final Pattern FORM = Pattern.compile("(raw +)?(\\S+)(?: +(.+))?");
    private static final Pattern TAGGED = Pattern.compile("(raw +)?(service +\\S+|services|instances) +tag +.+");
    private static final Pattern BEFORE_TAG = Pattern.compile("(?<!^service|^raw service) +tag +");

    enum Kind {
        SERVICE("service"),
        SERVICES("services"),
        INSTANCES("instances"),
        FILE("file"),
        DIRECTORY("directory"),
        NAME("name"),
        CONTENT("content"),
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
            return this == SERVICE || this == FILE || this == DIRECTORY || this == META;
        }
    }

    /** Throws an {@link IllegalArgumentException} that says what to write instead. */
    static Placeholder of(String text) {
        List<String> parts = List.of(TAGGED.matcher(text).matches() ? BEFORE_TAG.split(text, -1) : new String[] {text});
        Matcher form = FORM.matcher(parts.getFirst());
        if (!form.matches()) {
            throw unknown(text);
        }
        String argument = form.group(3) == null ? "" : form.group(3);
        Kind kind = Stream.of(Kind.values())
                .filter(each -> each.word.equals(form.group(2)) && each.hasArgument() != argument.isEmpty())
                .findFirst()
                .orElseThrow(() -> unknown(text));
        boolean isRaw = form.group(1) != null;
        Placeholder parsed = new Placeholder(kind, argument, parts.subList(1, parts.size()), isRaw);
        parsed.checkName();
        return parsed;
    }

    /** Those of {@code instances} that have all the tags. */
    List<ServiceInstance> tagged(List<ServiceInstance> instances) {
        return instances.stream().filter(each -> each.tags().containsAll(tags)).toList();
    }

    private void checkName() {
        if ((kind == Kind.FILE || kind == Kind.DIRECTORY) && !argument.startsWith("/ls/")) {
            throw new IllegalArgumentException("'" + argument + "' is not in the cell; names start with /ls/local/");
        }
        if (kind != Kind.SERVICE) {
            return;
        }
        if (argument.equals("*")) {
            throw new IllegalArgumentException("`service` takes one name; write {{#services}} for all of them");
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
                "{{" + text + "}} is unknown; write `service NAME`, `service NAME tag TAG`, `file NAME`,"
                        + " `services` with name and instances, or `directory NAME` with name and content. An instance has id, address, port,"
                        + " hostAndPort, ipAndPort, weight, tags and `meta KEY`");
    }
}
