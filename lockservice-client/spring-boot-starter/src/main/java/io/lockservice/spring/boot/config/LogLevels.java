package io.lockservice.spring.boot.config;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggerConfiguration;
import org.springframework.boot.logging.LoggerGroup;
import org.springframework.boot.logging.LoggerGroups;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.Environment;

/** Follows {@code logging.level.*}. Spring Cloud does so too, but it knows no groups, and keeps a level whose key is deleted. */
final class LogLevels {
    private final LoggingSystem system;
    private final LoggerGroups groups;

    /** What a logger had before a change first gave it a level. */
    private final Map<String, @Nullable LogLevel> former = new HashMap<>();

    private Map<String, LogLevel> current;

    LogLevels(ConfigurableApplicationContext context) {
        this.system = context.getBeanProvider(LoggingSystem.class)
                .getIfUnique(() -> LoggingSystem.get(LogLevels.class.getClassLoader()));
        this.groups = context.getBeanProvider(LoggerGroups.class).getIfUnique(LoggerGroups::new);
        this.current = in(context.getEnvironment());
    }

    /** The level of each logger. Throws where a start would. */
    Map<String, LogLevel> in(Environment environment) {
        Map<String, LogLevel> levels = new HashMap<>();
        Binder.get(environment)
                .bind("logging.level", Bindable.mapOf(String.class, LogLevel.class))
                .orElseGet(Map::of)
                .forEach((name, level) -> {
                    LoggerGroup group = groups.get(name);
                    String logger = name.equalsIgnoreCase(LoggingSystem.ROOT_LOGGER_NAME)
                            ? LoggingSystem.ROOT_LOGGER_NAME
                            : name;
                    (group == null ? List.of(logger) : group.getMembers()).forEach(each -> levels.put(each, level));
                });
        return levels;
    }

    void follow(Environment environment) {
        Map<String, LogLevel> next = in(environment);
        next.forEach((logger, level) -> {
            if (!current.containsKey(logger)) {
                LoggerConfiguration had = system.getLoggerConfiguration(logger);
                former.put(logger, had == null ? null : had.getConfiguredLevel());
            }
            if (level != current.get(logger)) {
                system.setLogLevel(logger, level);
            }
        });
        for (String logger : current.keySet()) {
            if (!next.containsKey(logger)) {
                system.setLogLevel(
                        logger,
                        former.getOrDefault(
                                logger, logger.equals(LoggingSystem.ROOT_LOGGER_NAME) ? LogLevel.INFO : null));
            }
        }
        current = next;
    }
}
