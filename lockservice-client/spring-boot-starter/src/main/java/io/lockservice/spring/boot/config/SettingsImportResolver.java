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
 * fills once Spring Boot has read all other files. Any of those may hold the cell's address, also the file of a profile.
 */
final class SettingsImportResolver
        implements ConfigDataLocationResolver<SettingsImport>, ConfigDataLoader<SettingsImport> {
    @Override
    public boolean isResolvable(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        return location.hasPrefix(SettingsImport.PREFIX) && !OtherStarter.takesOver();
    }

    @Override
    public List<SettingsImport> resolve(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        return List.of(new SettingsImport(location, List.of()));
    }

    @Override
    public List<SettingsImport> resolveProfileSpecific(
            ConfigDataLocationResolverContext context, ConfigDataLocation location, Profiles profiles) {
        return List.of(new SettingsImport(location, profiles.getAccepted()));
    }

    @Override
    public ConfigData load(ConfigDataLoaderContext context, SettingsImport entry) {
        List<SettingsImport.Place> place = List.of(new SettingsImport.Place(entry));
        return entry.isForProfiles()
                ? new ConfigData(place, ConfigData.Option.PROFILE_SPECIFIC)
                : new ConfigData(place);
    }
}
