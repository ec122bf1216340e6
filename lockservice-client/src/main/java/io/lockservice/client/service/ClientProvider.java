package io.lockservice.client.service;

import io.lockservice.Fence;
import io.lockservice.LockService;
import io.lockservice.client.ClientOptions;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.SessionOptions;
import io.lockservice.client.internal.AccessDefaults;
import io.lockservice.client.internal.libraries.Shading;
import io.lockservice.client.protocol.Checked;
import io.lockservice.spi.Provider;
import io.lockservice.spi.Setting;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Creates the client for {@link LockService#connect}.
 *
 * @hidden
 */
public final class ClientProvider implements Provider {
    /** The settings of a group come from one source, so that a certificate never gets the key of another. */
    private static final List<List<Setting>> GROUPS = List.of(
            List.of(Setting.URLS),
            List.of(Setting.CELL_ID),
            List.of(Setting.AUTHORITY),
            List.of(Setting.CERTIFICATE, Setting.KEY),
            List.of(Setting.BEARER_TOKEN, Setting.BEARER_TOKEN_FILE),
            List.of(Setting.DISCOVER_REPLICAS),
            List.of(Setting.START_IN_BACKGROUND),
            List.of(Setting.BASE_DIRECTORY));

    /** Called by Java's {@code ServiceLoader}. */
    public ClientProvider() {}

    @Override
    public Fence fence() {
        return ClientFence.inMemory();
    }

    @Override
    public Fence fence(Path file) throws IOException {
        return ClientFence.inFile(file);
    }

    @Override
    public LockService connect(Map<Setting, String> given) {
        Function<Setting, Optional<String>> value = values(given);
        SessionOptions named = SessionOptions.named(value.apply(Setting.NAME).orElse("java"));
        SessionOptions sessions = value.apply(Setting.LEASE)
                .map(lease -> named.withLeaseMs(ms(lease)))
                .orElse(named);
        LockServiceClient client = connectElsewhere(() -> options(given, value));
        try {
            Calls calls = new Calls(
                    client,
                    value.apply(Setting.BASE_DIRECTORY).orElse(""),
                    Boolean.parseBoolean(
                            value.apply(Setting.START_IN_BACKGROUND).orElse("")));
            return new BlockingService(calls, sessions, true);
        } catch (IllegalArgumentException unusable) {
            client.close();
            throw unusable;
        }
    }

    /**
     * Netty leaves thread-local values on the thread that starts it, and a listener in the JDK's flight recorder. In a server that deploys
     * applications again, either would keep the classes of a closed client for ever.
     */
    private static LockServiceClient connectElsewhere(Supplier<ClientOptions> options) {
        if (Shading.isOn()) {
            // Shading changes this name, so the host's Netty does not see it.
            System.getProperties().putIfAbsent("io.netty.jfr.enabled", "false");
        }
        try {
            return CompletableFuture.supplyAsync(
                            () -> LockServiceClient.connect(options.get()),
                            task -> new Thread(task, "lockservice-connect").start())
                    .join();
        } catch (CompletionException e) {
            throw Failures.rethrow(Objects.requireNonNullElse(e.getCause(), e));
        }
    }

    /** The options that {@code LockService.connect()} takes from system properties and variables. */
    public static ClientOptions defaultOptions() {
        return options(Map.of(), values(Map.of()));
    }

    /** A blank value counts as not set. */
    private static Function<Setting, Optional<String>> values(Map<Setting, String> given) {
        Map<Setting, String> all = completed(given, System.getProperties(), System.getenv());
        return setting ->
                Optional.ofNullable(all.get(setting)).map(String::strip).filter(text -> !text.isEmpty());
    }

    /** Adds the system properties, or else the variables. An empty property hides its variable. */
    static Map<Setting, String> completed(
            Map<Setting, String> given, Properties properties, Map<String, String> variables) {
        Map<Setting, String> all = new EnumMap<>(Setting.class);
        all.putAll(given);
        for (List<Setting> group : GROUPS) {
            if (group.stream().noneMatch(given::containsKey)) {
                boolean hasProperty = group.stream().anyMatch(each -> properties.getProperty(each.property()) != null);
                group.forEach(each -> all.put(
                        each,
                        hasProperty
                                ? properties.getProperty(each.property(), "")
                                : variables.getOrDefault(each.variable(), "")));
            }
        }
        return all;
    }

    private static ClientOptions options(Map<Setting, String> given, Function<Setting, Optional<String>> value) {
        // Empty URLs in the program are a mistake, and must not lead to a cell on this machine.
        String urls = given.getOrDefault(Setting.URLS, value.apply(Setting.URLS).orElse(AccessDefaults.URLS));
        return options(
                setting -> setting == Setting.URLS ? Optional.of(urls) : value.apply(setting), (_, failure) -> failure);
    }

    /**
     * Turns settings into options, for this class and for the Spring Boot starter.
     *
     * @param unusable makes the error for a setting whose value cannot be used
     */
    public static ClientOptions options(
            Function<Setting, Optional<String>> value,
            BiFunction<Setting, IllegalArgumentException, RuntimeException> unusable) {
        Setting current = Setting.URLS;
        try {
            String urls = value.apply(current).orElse(AccessDefaults.URLS);
            ClientOptions options = ClientOptions.of(AccessDefaults.split(urls).toArray(String[]::new));
            for (Setting each : Setting.values()) {
                current = each;
                value.apply(each).ifPresent(text -> set(options, each, text, value));
            }
            return options;
        } catch (IllegalArgumentException failure) {
            throw unusable.apply(current, failure);
        }
    }

    private static void set(
            ClientOptions options, Setting setting, String text, Function<Setting, Optional<String>> others) {
        switch (setting) {
            case CELL_ID -> options.cellId(text);
            case AUTHORITY -> options.authority(Path.of(text));
            case CERTIFICATE ->
                options.certificate(
                        Path.of(text),
                        others.apply(Setting.KEY).map(Path::of).orElseGet(() -> AccessDefaults.keyOf(Path.of(text))));
            case BEARER_TOKEN ->
                options.bearerToken(others.apply(Setting.BEARER_TOKEN_FILE).isEmpty() ? text : null);
            case BEARER_TOKEN_FILE -> options.bearerTokenFile(Path.of(text));
            case DISCOVER_REPLICAS -> options.followLeader(!text.equalsIgnoreCase("false"));
            case TIMEOUT -> options.operationTimeoutMs(ms(text));
            case DRIFT_PERCENT -> options.driftPercent(Integer.parseInt(text));
            default -> {}
        }
    }

    private static long ms(String duration) {
        return Checked.wait(Duration.parse(duration)).toMillis();
    }
}
