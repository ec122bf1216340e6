package io.lockservice.client.cli.render;

import com.samskivert.mustache.Mustache;
import io.lockservice.client.cli.shell.CommandFailure;
import io.lockservice.client.registry.ServiceInstance;
import io.lockservice.text.HostAddress;
import io.lockservice.text.HostPort;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What a template may insert, for one rendering. No escape is right for every format. So text from the cell is inserted only if it
 * is one plain word, and otherwise counts as missing. The check is here and not in the library's escaper, which three braces
 * would turn off.
 */
final class TemplateValues implements Mustache.CustomContext {
    /** Limited, because nginx and others refuse a whole file with a very long word. */
    private static final Pattern WORD = Pattern.compile("[\\p{L}\\p{M}\\p{N}._:/@+-]{1,1000}");

    private static final String NO_WORD = "is not one word of letters, digits and ._:/@+-";

    private final Map<String, Placeholder> placeholders;
    private final TemplateData snapshot;
    private final Map<String, String> lastFiles;
    private final Consumer<String> notes;
    private final Map<Placeholder, List<Member>> sections = new HashMap<>();

    /** {@code lastFiles} has the last usable content for each placeholder of a file. It is updated here. */
    TemplateValues(
            Map<String, Placeholder> placeholders,
            TemplateData snapshot,
            Map<String, String> lastFiles,
            Consumer<String> notes) {
        this.placeholders = placeholders;
        this.snapshot = snapshot;
        this.lastFiles = lastFiles;
        this.notes = notes;
    }

    /** Returns what is inserted for a value. */
    static String text(Object value) {
        if (value instanceof Missing missing) {
            return missing.inserted().get();
        }
        if (value instanceof String || value instanceof Integer || value instanceof Boolean) {
            return value.toString();
        }
        throw new IllegalArgumentException("a service, an instance or a list of tags cannot be inserted as a whole;"
                + " write {{#service web}}{{hostAndPort}}{{/service web}} or {{#tags}}{{.}}{{/tags}}");
    }

    @Override
    public @Nullable Object get(String name) {
        Placeholder wanted = placeholders.get(name);
        if (wanted == null) {
            return null;
        }
        return switch (wanted.kind()) {
            case SERVICE -> sections.computeIfAbsent(wanted, this::members);
            case FILE -> file(name, wanted);
            default -> null;
        };
    }

    /** Removes the instances for which a missing value was inserted. Returns whether there were any. */
    boolean leaveOutUnusable() {
        boolean isAny = false;
        for (List<Member> members : sections.values()) {
            isAny |= members.removeIf(member -> member.isUnusable);
        }
        return isAny;
    }

    private List<Member> members(Placeholder service) {
        List<Member> members = new ArrayList<>();
        for (ServiceInstance each : snapshot.services().getOrDefault(service.argument(), List.of())) {
            if (!service.tag().isEmpty() && !each.tags().contains(service.tag())) {
                continue;
            }
            // The cell does not check the address in a file that was written by hand.
            if (HostAddress.problem(each.address()) == null) {
                members.add(new Member(each));
            } else {
                noteLeftOut(each, "its address is neither an IP address nor a host name");
            }
        }
        // Another order would be a change of the file.
        members.sort(Comparator.comparing(member -> member.instance.id()));
        return members;
    }

    private Object file(String key, Placeholder file) {
        String content = snapshot.files().get(file.argument());
        if (content != null && (file.isRaw() || isWord(content.strip()))) {
            String usable = file.isRaw() ? content : content.strip();
            lastFiles.put(key, usable);
            return usable;
        }
        String problem = file.argument() + " " + (content == null ? "does not exist" : NO_WORD);
        if (content != null) {
            notes.accept("ignoring a file: " + problem);
        }
        return new Missing(() -> {
            String last = lastFiles.get(key);
            if (last == null) {
                throw CommandFailure.refused(
                        "missing-value", problem + "; write that file, or give a default with {{^" + key + "}}");
            }
            notes.accept("keeping the last usable content of " + file.argument());
            return last;
        });
    }

    private void noteLeftOut(ServiceInstance instance, String why) {
        notes.accept("leaving out " + instance.service() + "/" + instance.id() + ": " + why);
    }

    private static boolean isWord(String text) {
        return WORD.matcher(text).matches();
    }

    /** A section skips it, like an empty list. {@code inserted} decides what happens if the template inserts it anyway. */
    private record Missing(Supplier<String> inserted) implements Iterable<Object> {
        @Override
        public Iterator<Object> iterator() {
            return Collections.emptyIterator();
        }
    }

    /** An instance within the section of its service. */
    private final class Member implements Mustache.CustomContext {
        private final ServiceInstance instance;
        private boolean isUnusable;

        Member(ServiceInstance instance) {
            this.instance = instance;
        }

        @Override
        public @Nullable Object get(String name) {
            Placeholder wanted = placeholders.get(name);
            if (wanted == null) {
                return null;
            }
            return switch (wanted.kind()) {
                case ID -> checked(wanted, "its id", instance.id());
                case META ->
                    checked(
                            wanted,
                            "its metadata entry " + wanted.argument(),
                            instance.metadata().get(wanted.argument()));
                case TAGS -> tags(wanted);
                case ADDRESS -> instance.address();
                case PORT -> instance.port();
                case HOST_AND_PORT -> instance.hostAndPort();
                case IP_AND_PORT -> ipAndPort();
                case WEIGHT -> instance.weight();
                case SERVICE, FILE -> null;
            };
        }

        private Object checked(Placeholder wanted, String what, @Nullable String value) {
            if (value == null) {
                return missing(what + " is missing");
            }
            return wanted.isRaw() || isWord(value) ? value : missing(what + " " + NO_WORD);
        }

        private List<String> tags(Placeholder wanted) {
            List<String> usable = instance.tags().stream()
                    .filter(tag -> wanted.isRaw() || isWord(tag))
                    .toList();
            if (usable.size() < instance.tags().size()) {
                notes.accept("leaving out a tag of " + instance.service() + "/" + instance.id() + " that " + NO_WORD);
            }
            return usable;
        }

        private Object ipAndPort() {
            if (HostAddress.isIp(instance.address())) {
                return instance.hostAndPort();
            }
            List<InetAddress> found = snapshot.addresses().apply(instance.address());
            return found.isEmpty()
                    ? missing("no IP address of " + instance.address() + " is known")
                    : HostPort.of(found.get(0).getHostAddress(), instance.port());
        }

        private Missing missing(String why) {
            return new Missing(() -> {
                isUnusable = true;
                noteLeftOut(instance, why);
                return "";
            });
        }
    }
}
