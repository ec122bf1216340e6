package io.lockservice.spring.boot.config;

import java.util.List;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigDataLoader;
import org.springframework.boot.context.config.ConfigDataLoaderContext;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationResolver;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;
import org.springframework.boot.context.config.Profiles;

/**
 * Teaches {@code spring.config.import} the prefix {@code lockservice:}. It only marks places, which {@code SettingsBootstrap}
 * fills. Spring Cloud runs this class again at each {@code /actuator/refresh}, and that must neither need the cell nor bring in
 * values that the application has refused.
 */
final class SettingsImportResolver
        implements ConfigDataLocationResolver<SettingsImport>, ConfigDataLoader<SettingsImport> {
    @Override
    public boolean isResolvable(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        return location.hasPrefix(SettingsImport.PREFIX);
    }

    /** Spring Boot can move a source above the local files of profiles only if it comes after the profiles are known. */
    @Override
    public List<SettingsImport> resolve(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        return List.of();
    }

    @Override
    public List<SettingsImport> resolveProfileSpecific(
            ConfigDataLocationResolverContext context, ConfigDataLocation location, Profiles profiles) {
        return List.of(SettingsImport.of(location));
    }

    @Override
    public ConfigData load(ConfigDataLoaderContext context, SettingsImport entry) {
        SettingsImport.Place forProfiles = new SettingsImport.Place(entry, true);
        return new ConfigData(
                List.of(new SettingsImport.Place(entry, false), forProfiles),
                place -> forProfiles.equals(place)
                        ? ConfigData.Options.of(ConfigData.Option.PROFILE_SPECIFIC)
                        : ConfigData.Options.NONE);
    }
}
