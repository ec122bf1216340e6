package io.lockservice.spring.boot;

import io.lockservice.client.ClientOptions;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;

/** Makes the client's options from the properties. An unusable value fails with the name of its property. */
final class ClientOptionsMapper {
    private ClientOptionsMapper() {}

    /** Where the cell is, and who the client is. */
    static ClientOptions access(LockServiceProperties properties) {
        ClientOptions options = urls(properties);
        set("cell-id", properties.cellId(), options::cellId);
        set("authority", properties.authority(), options::authority);
        certificate(options, properties);
        options.verifyHostName(properties.verifyHostName());
        token(options, properties);
        return options;
    }

    /** Sets how the client calls the cell. */
    static void calls(ClientOptions options, LockServiceProperties.Client calls) {
        set(
                "client.operation-timeout",
                calls.operationTimeout(),
                value -> options.operationTimeoutMs(value.toMillis()));
        set("client.attempt-timeout", calls.attemptTimeout(), value -> options.attemptTimeoutMs(value.toMillis()));
        set("client.max-backoff", calls.maxBackoff(), value -> options.maxBackoffMs(value.toMillis()));
        set(
                "client.connect-timeout",
                calls.connectTimeout(),
                value -> options.connectTimeoutMs((int) Math.min(Integer.MAX_VALUE, value.toMillis())));
        set("client.max-connections", calls.maxConnections(), options::maxConnections);
        set("client.max-waiting-calls", calls.maxWaitingCalls(), options::maxWaitingCalls);
        set("client.drift-percent", calls.driftPercent(), options::driftPercent);
        options.followLeader(calls.followLeader()).channel(calls.channel());
    }

    private static ClientOptions urls(LockServiceProperties properties) {
        try {
            return ClientOptions.of(properties.urls().toArray(String[]::new));
        } catch (IllegalArgumentException unusable) {
            throw invalid("urls", properties.urls(), unusable.getMessage());
        }
    }

    private static void certificate(ClientOptions options, LockServiceProperties properties) {
        Path certificate = properties.certificate();
        Path key = properties.key();
        if (certificate != null && key != null) {
            set("certificate", certificate, value -> options.certificate(value, key));
        } else if (certificate != null) {
            throw invalid("certificate", certificate, "a certificate needs its key: set lockservice.key too");
        } else if (key != null) {
            throw invalid("key", key, "a key needs its certificate: set lockservice.certificate too");
        }
    }

    /** The message for an invalid token does not contain the property's value, which is secret. */
    private static void token(ClientOptions options, LockServiceProperties properties) {
        Path file = properties.bearerTokenFile();
        if (file != null && properties.bearerToken() != null) {
            throw invalid("bearer-token-file", file, "set this or lockservice.bearer-token, not both");
        }
        if (file != null) {
            set("bearer-token-file", file, options::bearerTokenFile);
        } else {
            options.bearerToken(properties.bearerToken());
        }
    }

    private static <T> void set(String property, @Nullable T value, Consumer<T> option) {
        if (value == null) {
            return;
        }
        try {
            option.accept(value);
        } catch (IllegalArgumentException unusable) {
            throw invalid(property, value, unusable.getMessage());
        }
    }

    private static InvalidConfigurationPropertyValueException invalid(
            String property, Object value, @Nullable String reason) {
        return new InvalidConfigurationPropertyValueException("lockservice." + property, value, reason);
    }
}
