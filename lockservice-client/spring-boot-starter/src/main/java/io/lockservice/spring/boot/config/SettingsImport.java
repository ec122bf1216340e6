package io.lockservice.spring.boot.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataResource;
import org.springframework.core.env.MapPropertySource;

/** One {@code lockservice:} entry of {@code spring.config.import}: a directory of the cell, or one file. */
final class SettingsImport extends ConfigDataResource {
    static final String PREFIX = "lockservice:";

    private static final String DEFAULT_DIRECTORY = "/ls/local/config";
    private static final String SHARED = "application";

    /** The later one wins, as for Spring Boot's own files. */
    private static final List<String> EXTENSIONS = List.of(".yaml", ".yml", SettingsFile.PROPERTIES);

    private final String name;
    private final boolean required;

    /** Empty for the files without a profile, which Spring Boot imports earlier and ranks lower. */
    private final List<String> profiles;

    SettingsImport(ConfigDataLocation location, List<String> profiles) {
        String text = location.getNonPrefixedValue(PREFIX).strip();
        if (!text.isEmpty() && (!text.startsWith("/ls/") || text.contains(";"))) {
            throw new SettingsException(
                    "spring.config.import has '" + location + "', which is not one name in the cell",
                    "Write 'lockservice:' for " + DEFAULT_DIRECTORY + ", or a name as in 'lockservice:/ls/local/shop'."
                            + " Separate several imports with commas. The cell's addresses belong in lockservice.urls");
        }
        this.name = text.isEmpty() ? DEFAULT_DIRECTORY : text.replaceAll("/+$", "");
        this.required = !location.isOptional();
        this.profiles = profiles;
    }

    String name() {
        return name;
    }

    boolean isForProfiles() {
        return !profiles.isEmpty();
    }

    /** Whether the application needs the cell to start. */
    boolean isRequired() {
        return required;
    }

    /** The names of the files. A later file overrides an earlier one. */
    List<String> files(String application) {
        String extension =
                EXTENSIONS.stream().filter(name::endsWith).findFirst().orElse(null);
        List<String> files = new ArrayList<>();
        for (String suffix :
                isForProfiles() ? profiles.stream().map("-"::concat).toList() : List.of("")) {
            if (extension != null) {
                files.add(name.substring(0, name.length() - extension.length()) + suffix + extension);
            } else {
                for (String base : List.of(SHARED, application)) {
                    EXTENSIONS.forEach(each -> files.add(name + "/" + base + suffix + each));
                }
            }
        }
        return files;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof SettingsImport that && name.equals(that.name) && profiles.equals(that.profiles);
    }

    @Override
    public int hashCode() {
        return name.hashCode();
    }

    @Override
    public String toString() {
        return "[" + PREFIX + name + (isForProfiles() ? ", files of profiles]" : "]");
    }

    /** An empty property source that marks where the files of an import stand among the application's other sources. */
    static final class Place extends MapPropertySource {
        private final SettingsImport entry;

        Place(SettingsImport entry) {
            super(entry.toString(), Map.of());
            this.entry = entry;
        }

        SettingsImport entry() {
            return entry;
        }
    }
}
