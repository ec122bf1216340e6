package io.lockservice.spring.boot;

import io.lockservice.client.LockServiceClient;
import org.apache.commons.logging.LogFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.autoconfigure.condition.SearchStrategy;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Keeps imported settings up to date, if the application has Spring Cloud Context. */
@AutoConfiguration(
        after = LockServiceAutoConfiguration.class,
        afterName = "org.springframework.cloud.autoconfigure.RefreshAutoConfiguration")
@ConditionalOnClient
@ConditionalOnBean(value = ImportedSettings.class, search = SearchStrategy.CURRENT)
@ConditionalUnlessOff("lockservice.config.watch")
class LockServiceSettingsAutoConfiguration {
    @Bean
    @ConditionalOnMissingClass("org.springframework.cloud.context.refresh.ContextRefresher")
    SmartInitializingSingleton lockServiceSettingsStay() {
        return () -> LogFactory.getLog(ImportedSettings.class)
                .warn("Changes of the settings in the cell need a restart. Add spring-cloud-context to the"
                        + " application's dependencies, or set lockservice.config.watch=false.");
    }

    /** The beans are missing if {@code spring.cloud.refresh.enabled} is false. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(ContextRefresher.class)
    @ConditionalOnBean({RefreshScope.class, ContextRefresher.class})
    static class Watching {
        @Bean
        static CreatedBeans lockServiceCreatedBeans() {
            return new CreatedBeans();
        }

        @Bean
        SettingsWatcher lockServiceSettingsWatcher(
                LockServiceClient client,
                ImportedSettings settings,
                ConfigurableApplicationContext context,
                RefreshScope scope,
                ContextRefresher refresher) {
            return new SettingsWatcher(
                    client, settings.files(), new SettingsRefresh(settings, context, scope, refresher));
        }
    }
}
