package io.lockservice.spring.boot;

import io.lockservice.client.LockServiceClient;
import io.lockservice.spring.boot.config.ImportedSettings;
import io.lockservice.spring.boot.config.SettingsWatchConfiguration;
import java.util.Optional;
import org.apache.commons.logging.LogFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.autoconfigure.condition.SearchStrategy;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;

/** Keeps imported settings up to date, if the application has Spring Cloud Context. */
@AutoConfiguration(
        after = LockServiceAutoConfiguration.class,
        afterName = "org.springframework.cloud.autoconfigure.RefreshAutoConfiguration")
@ConditionalOnClient
@ConditionalOnBean(value = ImportedSettings.class, search = SearchStrategy.CURRENT)
@ConditionalUnlessOff("lockservice.config.watch")
@Import(SettingsWatchConfiguration.class)
class LockServiceSettingsAutoConfiguration {
    /** The changes come from the cell of the import. The application's own {@code LockService} may use another. */
    @Bean
    SettingsWatchConfiguration.Source lockServiceSettingsSource(
            LockServiceClient client, Optional<CellConnection> connection) {
        return new SettingsWatchConfiguration.Source(() -> connection
                .filter(each -> each.hasChosen(client))
                .map(CellConnection::configured)
                .orElse(client));
    }

    @Bean
    @ConditionalOnMissingClass("org.springframework.cloud.context.refresh.ContextRefresher")
    SmartInitializingSingleton lockServiceSettingsStay() {
        return () -> LogFactory.getLog(ImportedSettings.class)
                .warn("Changes of the settings in the cell need a restart. Add spring-cloud-context to the"
                        + " application's dependencies, or set lockservice.config.watch=false.");
    }
}
