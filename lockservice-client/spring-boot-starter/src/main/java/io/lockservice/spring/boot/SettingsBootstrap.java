package io.lockservice.spring.boot;

import io.lockservice.client.ClientOptions;
import io.lockservice.client.LockServiceClient;
import io.lockservice.spring.boot.config.ImportedSettings;
import io.lockservice.spring.boot.testing.TestCellCustomizer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.event.ApplicationPreparedEvent;
import org.springframework.boot.context.event.SpringApplicationEvent;
import org.springframework.boot.context.logging.LoggingApplicationListener;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.logging.DeferredLog;
import org.springframework.context.ApplicationListener;
import org.springframework.core.Ordered;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.io.support.SpringFactoriesLoader;
import org.springframework.util.ClassUtils;

/** Reads the imported settings before there are beans, with a client of its own. Then it offers them as a bean. */
final class SettingsBootstrap implements ApplicationListener<SpringApplicationEvent>, Ordered {
    /** Logging is not set up yet. */
    private final DeferredLog log = new DeferredLog();

    private @Nullable ImportedSettings settings;

    /** After the local files are read, and in time for {@code logging.*}. */
    @Override
    public int getOrder() {
        return LoggingApplicationListener.DEFAULT_ORDER - 1;
    }

    @Override
    public void onApplicationEvent(SpringApplicationEvent event) {
        if (event instanceof ApplicationEnvironmentPreparedEvent prepared) {
            settings = imported(prepared.getEnvironment(), prepared.getSpringApplication());
        } else if (event instanceof ApplicationPreparedEvent prepared && settings != null) {
            prepared.getApplicationContext().getBeanFactory().registerSingleton("lockServiceSettings", settings);
            settings = null;
            log.replayTo(ImportedSettings.class);
        }
    }

    private @Nullable ImportedSettings imported(ConfigurableEnvironment environment, SpringApplication application) {
        if (!ImportedSettings.isWantedBy(environment)) {
            return null;
        }
        LockServiceProperties properties = Binder.get(environment)
                .bindOrCreate(
                        "lockservice",
                        Bindable.of(LockServiceProperties.class),
                        new BlankAsUnsetHandler(BindHandler.DEFAULT, environment));
        if (!properties.enabled()) {
            return null;
        }
        ImportedSettings imported = new ImportedSettings(
                environment,
                Objects.requireNonNullElse(properties.config().name(), ApplicationIdentity.application(environment)));
        // The cell of a test starts later, and is empty then.
        if (!isTestWithCell(application)) {
            try (LockServiceClient client = LockServiceClient.connect(options(properties, application))) {
                imported.load(client, environment, log);
            }
        }
        return imported;
    }

    /** Spring Boot makes the class of a test the main class. */
    private static boolean isTestWithCell(SpringApplication application) {
        Class<?> main = application.getMainApplicationClass();
        return main != null
                && ClassUtils.isPresent("org.springframework.test.context.TestContext", application.getClassLoader())
                && TestCellCustomizer.hasCell(main);
    }

    private static ClientOptions options(LockServiceProperties properties, SpringApplication application) {
        ClientOptions options = ClientOptionsMapper.access(properties);
        ClientOptionsMapper.calls(options, properties.client());
        SpringFactoriesLoader.loadFactories(ClientOptionsCustomizer.class, application.getClassLoader())
                .forEach(each -> each.customize(options));
        return options;
    }
}
