package io.lockservice.spring.boot.config;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.LockServiceException;
import io.lockservice.client.NoLeaderException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.commons.logging.Log;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;

/** The files that an application imports, and the state of them that its environment shows. Used by one thread at a time. */
public final class ImportedSettings {
    /** The place of each file that may exist. An earlier file overrides a later one, as in the environment. */
    private final Map<String, SettingsImport.Place> places = new LinkedHashMap<>();

    private final List<SettingsImport> imports;
    private State shown = new State(SettingsSnapshot.EMPTY, List.of());

    /**
     * The files at one moment, parsed.
     *
     * @param documents an earlier one overrides a later one
     */
    record State(SettingsSnapshot snapshot, List<Document> documents) {
        Stream<String> keys() {
            return documents.stream().flatMap(each -> Stream.of(each.values().getPropertyNames()));
        }
    }

    /** Each document is a property source of its own. Otherwise a short list would keep the end of a list that it overrides. */
    record Document(String place, MapPropertySource values) {}

    /** Finds the imports among the sources of {@code environment}. {@code application} is the name of its own files. */
    public ImportedSettings(ConfigurableEnvironment environment, String application) {
        String[] active = environment.getActiveProfiles();
        List<String> profiles = Stream.of(active.length > 0 ? active : environment.getDefaultProfiles())
                .map(profile -> "-" + profile)
                .toList();
        for (SettingsImport.Place place : placesIn(environment)) {
            List<String> files = place.entry().files(application, place.isForProfiles() ? profiles : List.of(""));
            for (int i = files.size() - 1; i >= 0; i--) {
                places.putIfAbsent(files.get(i), place);
            }
        }
        imports = placesIn(environment).stream()
                .map(SettingsImport.Place::entry)
                .distinct()
                .toList();
    }

    /** Whether the application imports any settings from the cell. */
    public static boolean isWantedBy(ConfigurableEnvironment environment) {
        return !placesIn(environment).isEmpty();
    }

    /** Reads the settings at the start, and puts them into the environment. */
    public void load(LockServiceClient client, ConfigurableEnvironment environment, Log log) {
        String failed = "reading " + imports() + " failed: ";
        try {
            SettingsSnapshot snapshot = SettingsSnapshot.read(client, files());
            show(parse(snapshot, environment, log), environment);
            if (snapshot.files().isEmpty()) {
                log.warn("The cell has no settings for this application yet. It looked for " + files());
            } else {
                log.info("Settings from the cell, the strongest first: "
                        + snapshot.files().keySet());
            }
        } catch (NoLeaderException unreachable) {
            if (imports().stream().anyMatch(SettingsImport::isRequired)) {
                throw new SettingsException(
                        failed + unreachable.getMessage(),
                        "Start the cell, or correct lockservice.urls and, with TLS, lockservice.authority. To start without the cell, import"
                                + " 'optional:lockservice:'",
                        unreachable);
            }
            log.warn("The application starts without its settings, because " + failed + unreachable.getMessage());
        } catch (LockServiceException refused) {
            throw new SettingsException(
                    failed + refused.getMessage(),
                    "Check the names, the application's token or certificate, and that it may read the directory and"
                            + " its files",
                    refused);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(failed + "the thread was interrupted", e);
        }
    }

    static List<SettingsImport.Place> placesIn(ConfigurableEnvironment environment) {
        return environment.getPropertySources().stream()
                .filter(SettingsImport.Place.class::isInstance)
                .map(SettingsImport.Place.class::cast)
                .toList();
    }

    List<SettingsImport> imports() {
        return imports;
    }

    /** The names of all files that count if they exist. */
    Collection<String> files() {
        return places.keySet();
    }

    State shown() {
        return shown;
    }

    /**
     * Parses the files, and changes nothing.
     *
     * @throws SettingsException if a file is broken, or a required one is missing
     */
    State parse(SettingsSnapshot snapshot, ConfigurableEnvironment environment, Log log) {
        imports.stream()
                .map(SettingsImport::requiredFile)
                .filter(Objects::nonNull)
                .filter(file -> !snapshot.files().containsKey(file))
                .findFirst()
                .ifPresent(file -> {
                    throw new SettingsException(
                            file + " does not exist", "Create the file, or put 'optional:' before its import");
                });
        List<Document> documents = new ArrayList<>();
        places.forEach((file, place) -> {
            SettingsSnapshot.Version version = snapshot.files().get(file);
            if (version != null) {
                int first = documents.size();
                SettingsDocuments.active(file, version.content().getBytes(), environment, log)
                        .forEach(values -> documents.add(first, new Document(place.getName(), values)));
            }
        });
        return new State(snapshot, documents);
    }

    /** Puts the documents into the environment. The old ones go last, so that a reader never misses a key that stays. */
    void show(State next, ConfigurableEnvironment environment) {
        MutablePropertySources sources = environment.getPropertySources();
        Map<String, String> highest = new LinkedHashMap<>();
        Set<String> names = new HashSet<>();
        for (int i = next.documents().size() - 1; i >= 0; i--) {
            Document document = next.documents().get(i);
            PropertySource<?> values = document.values();
            if (sources.contains(values.getName())) {
                sources.replace(values.getName(), values);
            } else {
                sources.addBefore(highest.getOrDefault(document.place(), document.place()), values);
            }
            highest.put(document.place(), values.getName());
            names.add(values.getName());
        }
        shown.documents().stream()
                .map(old -> old.values().getName())
                .filter(name -> !names.contains(name))
                .forEach(sources::remove);
        shown = next;
    }
}
