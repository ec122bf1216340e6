package io.lockservice.spring.boot.config;

import io.lockservice.client.LockServiceClient;
import java.util.function.Supplier;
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
    /** Gives the client through which the changes arrive. */
    public record Source(Supplier<LockServiceClient> client) {}

    @Bean
    SettingsWatcher lockServiceSettingsWatcher(
            Source source, ImportedSettings settings, ConfigurableApplicationContext context) {
        return new SettingsWatcher(source.client().get(), settings, new SettingsRefresh(settings, context));
    }
}
