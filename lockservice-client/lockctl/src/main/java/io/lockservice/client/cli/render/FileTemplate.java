package io.lockservice.client.cli.render;

import com.samskivert.mustache.BasicCollector;
import com.samskivert.mustache.Mustache;
import com.samskivert.mustache.MustacheException;
import com.samskivert.mustache.Template;
import io.lockservice.client.cli.render.Placeholder.Kind;
import io.lockservice.client.cli.shell.CommandFailure;
import io.lockservice.client.registry.Instance;
import io.lockservice.client.registry.ServiceInstance;
import io.lockservice.text.FileFailure;
import io.lockservice.text.SavedText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A Mustache template that was checked. {@link TemplateValues} decides what it may insert. Not thread-safe. */
final class FileTemplate {
    private static final Set<String> OF_MUSTACHE = Set.of(".", "-first", "-last", "-index");

    private final Template template;
    private final Map<String, Placeholder> placeholders = new LinkedHashMap<>();
    private final Map<String, String> lastFiles = new HashMap<>();

    /** Throws an {@link IllegalArgumentException} that says what is wrong with {@code source}. */
    FileTemplate(String source) {
        try {
            template = Mustache.compiler()
                    .escapeHTML(false)
                    .strictSections(true)
                    .withCollector(new WithoutReflection())
                    .withFormatter(TemplateValues::text)
                    .compile(source);
            template.visit(new Reader(source.contains("{{=")));
            rehearse();
        } catch (MustacheException.Context misplaced) {
            String section = switch (misplaced.key.replaceFirst("^raw +", "").replaceFirst(" .*", "")) {
                case "name", "instances" -> "services";
                case "content" -> "directory NAME";
                default -> "service NAME";
            };
            throw new IllegalArgumentException(
                    "{{" + misplaced.key + "}} in line " + misplaced.lineNo + " must stand between {{#" + section
                            + "}} and {{/" + section + "}}",
                    misplaced);
        } catch (MustacheException invalid) {
            throw new IllegalArgumentException(invalid.getMessage(), invalid);
        }
    }

    /** Reads a template, or throws a usage error. */
    static FileTemplate read(Path file) {
        try {
            return new FileTemplate(SavedText.decode(Files.readAllBytes(file)));
        } catch (IOException unreadable) {
            throw CommandFailure.usage("cannot read the template: " + FileFailure.reason(unreadable));
        } catch (IllegalArgumentException invalid) {
            throw CommandFailure.usage("the template " + file + ": " + invalid.getMessage());
        }
    }

    /** The names of the services, files or directories that the template uses. */
    Set<String> names(Kind kind) {
        return ofKind(kind).map(Placeholder::argument).collect(Collectors.toCollection(TreeSet::new));
    }

    boolean uses(Kind kind) {
        return !names(kind).isEmpty();
    }

    /** The instances that a section of the template may repeat for. Some may come several times. */
    Stream<ServiceInstance> selected(TemplateData snapshot) {
        Stream<List<ServiceInstance>> named = ofKind(Kind.SERVICE)
                .map(each -> each.tagged(snapshot.services().getOrDefault(each.argument(), List.of())));
        Stream<List<ServiceInstance>> listed = ofKind(Kind.SERVICES)
                .flatMap(each -> snapshot.all().values().stream().map(each::tagged))
                .flatMap(instances -> ofKind(Kind.INSTANCES).map(each -> each.tagged(instances)));
        return Stream.concat(named, listed).flatMap(List::stream);
    }

    private Stream<Placeholder> ofKind(Kind kind) {
        return placeholders.values().stream().filter(each -> each.kind() == kind);
    }

    /**
     * Returns the text.
     *
     * @param notes is told what was left out, and why
     * @throws CommandFailure if the template inserts a file that has never had a usable content
     */
    String render(TemplateData snapshot, Consumer<String> notes) {
        TemplateValues values = new TemplateValues(placeholders, snapshot, lastFiles, notes);
        String text;
        // Only a run shows which values of an instance are inserted. Run again without the instances that lack one, so
        // that
        // sections for an empty service or for its last instance are right.
        do {
            text = template.execute(values);
        } while (values.leaveOutUnusable());
        return text;
    }

    /** Finds mistakes now that would otherwise show when a service gets its first instance, or loses its last. */
    private void rehearse() {
        List<String> tags = Stream.concat(
                        Stream.of("tag"), placeholders.values().stream().flatMap(each -> each.tags().stream()))
                .toList();
        Map<String, String> metadata = new HashMap<>();
        names(Kind.META).forEach(key -> metadata.put(key, "value"));
        Map<String, String> files = new HashMap<>();
        names(Kind.FILE).forEach(name -> files.put(name, "value"));
        Instance sample = new Instance("127.0.0.1", 1, tags, metadata, 1);
        Map<String, List<ServiceInstance>> services = new HashMap<>();
        names(Kind.SERVICE).forEach(name -> services.put(name, List.of(new ServiceInstance(name, "a", sample, ""))));
        placeholders.keySet().forEach(key -> lastFiles.put(key, "value"));
        Map<String, List<ServiceInstance>> all =
                Map.of("up", List.of(new ServiceInstance("up", "a", sample, "")), "down", List.of());
        Map<String, Map<String, String>> directories = new HashMap<>();
        names(Kind.DIRECTORY).forEach(name -> directories.put(name, Map.of("name", "value")));
        render(new TemplateData(services, files, all, directories, _ -> List.of()), _ -> {});
        render(new TemplateData(services, Map.of(), all, Map.of(), _ -> List.of()), _ -> {});
        render(new TemplateData(Map.of(), files, Map.of(), directories, _ -> List.of()), _ -> {});
        lastFiles.clear();
    }

    /** Collects the placeholders, and refuses what the library would accept in silence. */
    private final class Reader implements Mustache.Visitor {
        private final boolean hasOwnDelimiters;

        Reader(boolean hasOwnDelimiters) {
            this.hasOwnDelimiters = hasOwnDelimiters;
        }

        @Override
        public void visitText(String text) {
            int open = text.indexOf("{{");
            if (open >= 0 && !hasOwnDelimiters) {
                throw new IllegalArgumentException("}} is missing in "
                        + text.substring(open).lines().findFirst().orElse(""));
            }
        }

        @Override
        public void visitVariable(String name) {
            if (!OF_MUSTACHE.contains(name)) {
                placeholders.computeIfAbsent(name, Placeholder::of);
            }
        }

        @Override
        public boolean visitSection(String name) {
            visitVariable(name);
            return true;
        }

        @Override
        public boolean visitInvertedSection(String name) {
            return visitSection(name);
        }

        @Override
        public boolean visitInclude(String name) {
            throw new IllegalArgumentException("it cannot include '" + name + "'; put all into one template");
        }

        @Override
        public boolean visitParent(String name) {
            return visitInclude(name);
        }

        @Override
        public boolean visitBlock(String name) {
            return visitInclude(name);
        }
    }

    /** A template must not call methods of Java objects. */
    private static final class WithoutReflection extends BasicCollector {
        @Override
        public <K, V> Map<K, V> createFetcherCache() {
            return new HashMap<>();
        }
    }
}
