package io.lockservice.spring.boot.config;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySource;

/**
 * Gives a running application new settings, all or none. Spring Cloud's {@link ContextRefresher} cannot do that: it keeps the
 * values of a deleted file, and leaves beans half bound after a bad value.
 */
final class SettingsRefresh implements Consumer<SettingsSnapshot> {
    private static final Log LOG = LogFactory.getLog(ImportedSettings.class);

    private final ImportedSettings settings;
    private final ConfigurableApplicationContext context;
    private final ConfigurableEnvironment environment;
    private final RefreshableBeans beans;
    private final RefreshScope scope;
    private final ContextRefresher refresher;

    /** The latest snapshot, also if it was refused, so that each is judged and logged once. */
    private SettingsSnapshot seen;

    SettingsRefresh(
            ImportedSettings settings,
            ConfigurableApplicationContext context,
            RefreshScope scope,
            ContextRefresher refresher) {
        this.settings = settings;
        this.context = context;
        this.environment = context.getEnvironment();
        this.beans = new RefreshableBeans(context);
        this.scope = scope;
        this.refresher = refresher;
        this.seen = settings.shown().snapshot();
    }

    @Override
    public void accept(SettingsSnapshot snapshot) {
        if (snapshot.equals(seen)) {
            return;
        }
        seen = snapshot;
        List<String> files = snapshot.changedSince(settings.shown().snapshot());
        String refused = "The application refuses the change of " + files + " and keeps its settings: ";
        try {
            ImportedSettings.State next = settings.parse(snapshot, environment, LOG);
            // A request to /actuator/refresh holds this monitor too.
            synchronized (refresher) {
                change(next, files);
            }
        } catch (SettingsException broken) {
            LOG.error(refused + broken.getMessage());
        } catch (RuntimeException | Error failure) {
            LOG.error(refused + reason(failure));
            LOG.debug("The whole failure", failure);
        }
    }

    private void change(ImportedSettings.State next, List<String> files) {
        ImportedSettings.State former = settings.shown();
        List<Runnable> trials = beans.trialsThatPass();
        Map<String, @Nullable Object> before = new HashMap<>();
        Stream.concat(former.keys(), next.keys()).forEach(key -> before.put(key, rawValue(key)));
        settings.show(next, environment);
        Set<String> keys = before.keySet().stream()
                .filter(key -> !Objects.equals(before.get(key), rawValue(key)))
                .collect(Collectors.toCollection(TreeSet::new));
        if (keys.isEmpty()) {
            LOG.info("The change of " + files + " leaves the application's settings as they are");
            return;
        }
        try {
            trials.forEach(Runnable::run);
        } catch (RuntimeException | Error unusable) {
            settings.show(former, environment);
            throw unusable;
        }
        Throwable failure = refresh(keys);
        if (failure != null) {
            undo(former, next, keys, failure);
        }
        LOG.info("The change of " + files + " gives new values to " + keys);
        beans.fixedAtStart(keys)
                .forEach(type -> LOG.warn(type.getName() + " gets its values through its constructor, and so keeps"
                        + " them until a restart. Give it setters if it should change."));
    }

    /** If the former settings fail too, then the change is not the cause, and may be part of the cure. So it stays. */
    private void undo(ImportedSettings.State former, ImportedSettings.State next, Set<String> keys, Throwable failure) {
        settings.show(former, environment);
        if (refresh(keys) == null) {
            throw new IllegalStateException(failure.getMessage(), failure);
        }
        settings.show(next, environment);
        Throwable still = refresh(keys);
        if (still != null) {
            LOG.error("A bean fails with both the old and the new settings", still);
        }
    }

    /** Returns the failure, if any. */
    private @Nullable Throwable refresh(Set<String> keys) {
        try {
            try {
                context.publishEvent(new EnvironmentChangeEvent(context, keys));
            } finally {
                scope.refreshAll();
            }
            beans.createScoped();
            return null;
        } catch (Throwable failure) {
            // The application's code may throw anything, and the next change must still arrive.
            return failure;
        }
    }

    /**
     * The value that counts, without resolving placeholders, which can fail. A list comes whole from one source, so it can get
     * shorter although each element has its old value somewhere. That shows in the source of its elements.
     */
    private @Nullable Object rawValue(String key) {
        for (PropertySource<?> source : environment.getPropertySources()) {
            Object value = ConfigurationPropertySources.isAttachedConfigurationPropertySource(source)
                    ? null
                    : source.getProperty(key);
            if (value != null) {
                return key.contains("[") ? List.of(source.getName(), value) : value;
            }
        }
        return null;
    }

    /** The outer messages name the bean or the key, and the innermost says what is wrong. */
    private static String reason(Throwable failure) {
        String cause = NestedExceptionUtils.getMostSpecificCause(failure).toString();
        for (Throwable each = failure; each != null; each = each.getCause()) {
            if (each instanceof BindException unbound) {
                ConfigurationProperty property = unbound.getProperty();
                return unbound.getMessage() + (property == null ? "" : " (" + property.getOrigin() + ")") + ": "
                        + cause;
            }
        }
        return failure.getMessage() + ": " + cause;
    }
}
