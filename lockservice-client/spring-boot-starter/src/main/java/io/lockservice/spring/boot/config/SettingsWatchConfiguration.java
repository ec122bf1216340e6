package io.lockservice.spring.boot.config;

import io.lockservice.client.LockServiceClient;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** The beans are missing if {@code spring.cloud.refresh.enabled} is false. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(ContextRefresher.class)
@ConditionalOnBean({RefreshScope.class, ContextRefresher.class})
public class SettingsWatchConfiguration {
    @Bean
    static ScopedBeanTracker lockServiceCreatedBeans() {
        return new ScopedBeanTracker();
    }

    @Bean
    SettingsWatcher lockServiceSettingsWatcher(
            LockServiceClient client,
            ImportedSettings settings,
            ConfigurableApplicationContext context,
            RefreshScope scope,
            ContextRefresher refresher) {
        return new SettingsWatcher(client, settings.files(), new SettingsRefresh(settings, context, scope, refresher));
    }
}
