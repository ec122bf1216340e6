package io.lockservice.spring.boot.check;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.internal.log.PlainLog;
import io.lockservice.spi.Setting;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.util.ClassUtils;

/**
 * Fails the start if an election is configured but cannot run. Other properties without effect get a warning, because applications
 * share their files, and their tests leave out parts such as the web server.
 */
public final class PropertyCheck implements SmartInitializingSingleton {
    private static final System.Logger LOG = PlainLog.of(PropertyCheck.class);
    private static final ConfigurationPropertyName STARTER = ConfigurationPropertyName.of("lockservice");
    private static final ConfigurationPropertyName LEADER = STARTER.append("leader");
    private static final String INTEGRATION = "org.springframework.integration.leader.Context";

    /**
     * The properties that match {@code keys} have an effect only through the starter's bean of this name.
     *
     * @param needs when the starter makes that bean
     */
    private record Use(Pattern keys, String bean, String needs) {
        Use(String keys, String bean, String needs) {
            this(Pattern.compile("lockservice\\.(" + keys + ")"), bean, needs);
        }
    }

    /** Not {@code urls}: a client of the application reads those itself. */
    private static final List<Use> USES = List.of(
            new Use(
                    "client\\..*|authority|certificate|key|bearer-token.*|verify-host-name",
                    "lockServiceClient",
                    "no LockServiceClient bean of its own"),
            new Use("session\\..*", "lockServiceSessionOptions", "no SessionOptions bean of its own"),
            new Use("discovery.max-services", "lockServiceNameRegistry", "no NameRegistry bean of its own"),
            new Use(
                    "discovery\\.(enabled|tags|service-tags)",
                    "lockServiceLoadBalancerDefaults",
                    "Spring Cloud with discovery"),
            new Use(
                    "discovery.timeout",
                    "lockServiceDiscoveryClient",
                    "Spring Cloud with discovery, and no LockServiceDiscoveryClient bean of its own"),
            new Use(
                    "registration\\..*",
                    "lockServiceAutoRegistration",
                    "a web server, Spring Cloud with discovery, and no other AutoServiceRegistration bean"),
            new Use("shedlock\\..*", "lockServiceLockProvider", "ShedLock, and no other LockProvider bean"),
            new Use(
                    "lock-registry\\..*",
                    "lockServiceLockRegistry",
                    "Spring Integration, and no other LockRegistry bean"));

    private final ConfigurableApplicationContext context;
    private final Class<?> properties;
    private final List<String> roles;

    /**
     * Checks the environment of {@code context}.
     *
     * @param properties the record that has all properties of the starter
     * @param roles those that the properties ask for
     */
    public PropertyCheck(ConfigurableApplicationContext context, Class<?> properties, List<String> roles) {
        this.context = context;
        this.properties = properties;
        this.roles = roles;
    }

    @Override
    public void afterSingletonsInstantiated() {
        given().forEach((name, value) -> {
            String reason = whyIgnored(name);
            if (reason != null && LEADER.isAncestorOf(name) && (roles.isEmpty() || keyOf(name) != null)) {
                throw new InvalidConfigurationPropertyValueException(name.toString(), value, reason);
            }
            if (reason != null) {
                LOG.log(System.Logger.Level.WARNING, name + " has no effect. " + reason);
            }
        });
    }

    /** The properties that ask for something. One that is empty or false does not. */
    private Map<ConfigurationPropertyName, String> given() {
        Map<ConfigurationPropertyName, String> all = new LinkedHashMap<>();
        for (ConfigurationPropertySource source : ConfigurationPropertySources.get(context.getEnvironment())) {
            Object underlying = source.getUnderlyingSource();
            // The test kit's own properties.
            boolean isOurs = underlying instanceof PropertySource<?> named
                    && named.getName().startsWith("lockServiceCell");
            if (!isOurs && source instanceof IterableConfigurationPropertySource names) {
                names.stream()
                        .filter(STARTER::isAncestorOf)
                        // Kubernetes and lockctl have variables with the same prefix.
                        .filter(name -> !(underlying instanceof SystemEnvironmentPropertySource) || keyOf(name) != null)
                        .forEach(name -> all.putIfAbsent(name, valueOf(source.getConfigurationProperty(name))));
            }
        }
        all.values().removeIf(value -> value.isBlank() || value.equalsIgnoreCase("false"));
        return all;
    }

    private String valueOf(@Nullable ConfigurationProperty property) {
        return property == null
                ? ""
                : context.getEnvironment()
                        .resolvePlaceholders(property.getValue().toString());
    }

    private @Nullable String whyIgnored(ConfigurationPropertyName name) {
        String key = keyOf(name);
        if (key == null) {
            return "The starter has no such property."
                    + (LEADER.isAncestorOf(name) ? " Name the roles in lockservice.leader.roles." : "");
        }
        if (LEADER.isAncestorOf(name)) {
            return roles.isEmpty() ? null : whyNoElection();
        }
        if (key.matches("lockservice\\.(authority|certificate)") && !hasTls()) {
            return "No address of the cell begins with https.";
        }
        return USES.stream()
                .filter(use -> use.keys().matcher(key).matches() && !isOfStarter(use.bean()) && !isSwitchedOff(key))
                .map(use -> "It applies only if the application has " + use.needs() + ".")
                .findFirst()
                .orElse(null);
    }

    private @Nullable String whyNoElection() {
        if (!ClassUtils.isPresent(INTEGRATION, context.getClassLoader())) {
            return "An election needs Spring Integration. Add spring-boot-starter-integration to the dependencies."
                    + " A bean with @Leads needs neither that nor this property.";
        }
        return context.getBeanProvider(LockServiceClient.class).getIfUnique() == null
                ? "An election needs one LockServiceClient. Mark one of the application's clients as @Primary."
                : null;
    }

    private boolean hasTls() {
        return Binder.get(context.getEnvironment())
                .bind("lockservice.urls", Bindable.listOf(String.class))
                .map(urls -> String.join("", urls).isBlank() ? null : urls)
                .orElseGet(() -> List.of(context.getEnvironment().getProperty(Setting.URLS.variable(), "")))
                .stream()
                .anyMatch(url -> url.toLowerCase(Locale.ROOT).contains("https:"));
    }

    private boolean isSwitchedOff(String key) {
        String part = key.replaceFirst("^(lockservice\\.[^.]+).*", "$1");
        return "false".equalsIgnoreCase(context.getEnvironment().getProperty(part + ".enabled"));
    }

    /** The application may use the same name for its own bean. */
    private boolean isOfStarter(String bean) {
        ConfigurableListableBeanFactory beans = context.getBeanFactory();
        if (beans.containsBeanDefinition(bean)
                && beans.getMergedBeanDefinition(bean) instanceof RootBeanDefinition made) {
            Method factory = made.getResolvedFactoryMethod();
            return factory != null
                    && factory.getDeclaringClass().getPackageName().equals(properties.getPackageName());
        }
        return context.containsBean(bean);
    }

    /** The property that {@code name} sets, as the manual spells it. Null if there is none. */
    private @Nullable String keyOf(ConfigurationPropertyName name) {
        return keyOf(name, STARTER, properties);
    }

    private static @Nullable String keyOf(
            ConfigurationPropertyName name, ConfigurationPropertyName key, Class<?> type) {
        if (!type.isRecord()) {
            boolean hasElements = type == List.class || type == Map.class;
            return key.equals(name) || (hasElements && key.isAncestorOf(name)) ? key.toString() : null;
        }
        for (RecordComponent each : type.getRecordComponents()) {
            String found = keyOf(name, key.append(DataObjectPropertyName.toDashedForm(each.getName())), each.getType());
            if (found != null) {
                return found;
            }
        }
        return null;
    }
}
