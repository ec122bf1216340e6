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
import java.util.stream.Collectors;
import java.util.stream.Stream;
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
    private final Map<Section, List<Item>> sections = new HashMap<>();

    /** {@code within} is the listed service whose instances these are, or null. */
    private record Section(
            Placeholder placeholder, @Nullable Item within) {}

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
        throw new IllegalArgumentException(
                "a service, an instance, a directory or a list cannot be inserted as a whole;"
                        + " write {{#service web}}{{hostAndPort}}{{/service web}} or {{#tags}}{{.}}{{/tags}}");
    }

    @Override
    public @Nullable Object get(String name) {
        Placeholder wanted = placeholders.get(name);
        if (wanted == null) {
            return null;
        }
        return switch (wanted.kind()) {
            case SERVICE ->
                section(
                        wanted,
                        null,
                        () -> members(snapshot.services().getOrDefault(wanted.argument(), List.of()), wanted));
            case SERVICES -> section(wanted, null, () -> services(wanted));
            case DIRECTORY -> section(wanted, null, () -> entries(wanted.argument()));
            case FILE -> file(name, wanted);
            default -> null;
        };
    }

    /** Removes the instances and files for which a missing value was inserted. Returns whether there were any. */
    boolean leaveOutUnusable() {
        boolean isAny = false;
        for (List<Item> members : sections.values()) {
            isAny |= members.removeIf(member -> member.isUnusable);
        }
        return isAny;
    }

    private List<Item> section(Placeholder wanted, @Nullable Item within, Supplier<Stream<Item>> items) {
        return sections.computeIfAbsent(
                new Section(wanted, within), _ -> items.get().collect(Collectors.toCollection(ArrayList::new)));
    }

    private Stream<Item> members(List<ServiceInstance> instances, Placeholder wanted) {
        // Another order would be a change of the file.
        return wanted.tagged(instances).stream()
                .sorted(Comparator.comparing(ServiceInstance::id))
                .map(Member::new)
                .flatMap(member -> {
                    // The cell does not check the address in a file that was written by hand.
                    if (HostAddress.problem(member.instance.address()) == null) {
                        return Stream.of(member);
                    }
                    member.leaveOut("its address is neither an IP address nor a host name");
                    return Stream.empty();
                });
    }

    private Stream<Item> services(Placeholder wanted) {
        return snapshot.all().entrySet().stream()
                .map(each -> new Listed(each.getKey(), wanted.tagged(each.getValue())))
                .filter(service -> wanted.tags().isEmpty() || !service.instances.isEmpty())
                .map(Item.class::cast);
    }

    private Stream<Item> entries(String directory) {
        return snapshot.directories().getOrDefault(directory, Map.of()).entrySet().stream()
                .map(each -> new Entry(directory, each.getKey(), each.getValue()));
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

    /** What a section repeats for. It is left out if the template inserts a value that it lacks. */
    private abstract class Item implements Mustache.CustomContext {
        private final String shown;
        private boolean isUnusable;

        Item(String shown) {
            this.shown = shown;
        }

        @Override
        public @Nullable Object get(String name) {
            Placeholder wanted = placeholders.get(name);
            return wanted == null ? null : value(wanted);
        }

        /** Null for what only a section further out has. */
        abstract @Nullable Object value(Placeholder wanted);

        Object checked(Placeholder wanted, String what, @Nullable String value) {
            if (value == null) {
                return missing(what + " is missing");
            }
            return wanted.isRaw() || isWord(value) ? value : missing(what + " " + NO_WORD);
        }

        Missing missing(String why) {
            return new Missing(() -> {
                leaveOut(why);
                return "";
            });
        }

        void leaveOut(String why) {
            isUnusable = true;
            notes.accept("leaving out " + shown + ": " + why);
        }
    }

    /** One of all services. */
    private final class Listed extends Item {
        private final String name;
        private final List<ServiceInstance> instances;

        Listed(String name, List<ServiceInstance> instances) {
            super(name);
            this.name = name;
            this.instances = instances;
        }

        @Override
        @Nullable
        Object value(Placeholder wanted) {
            return switch (wanted.kind()) {
                case NAME -> checked(wanted, "its name", name);
                case INSTANCES -> section(wanted, this, () -> members(instances, wanted));
                default -> null;
            };
        }
    }

    /** A file in a directory. */
    private final class Entry extends Item {
        private final String path;
        private final String content;

        Entry(String directory, String path, String content) {
            super(directory + "/" + path);
            this.path = path;
            this.content = content;
        }

        @Override
        @Nullable
        Object value(Placeholder wanted) {
            return switch (wanted.kind()) {
                case NAME -> checked(wanted, "its name", path);
                case CONTENT -> checked(wanted, "its content", wanted.isRaw() ? content : content.strip());
                default -> null;
            };
        }
    }

    /** An instance of a service. */
    private final class Member extends Item {
        private final ServiceInstance instance;

        Member(ServiceInstance instance) {
            super(instance.service() + "/" + instance.id());
            this.instance = instance;
        }

        @Override
        @Nullable
        Object value(Placeholder wanted) {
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
                default -> null;
            };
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
                    : HostPort.of(found.getFirst().getHostAddress(), instance.port());
        }
    }
}
