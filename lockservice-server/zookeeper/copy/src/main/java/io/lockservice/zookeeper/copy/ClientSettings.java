package io.lockservice.zookeeper.copy;

import io.lockservice.text.SavedText;
import java.io.File;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.security.URIParameter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.Configuration;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.server.auth.DigestLoginModule;
import org.jspecify.annotations.Nullable;

/** The logins and the TLS of one side, from the files that its programs have already. */
final class ClientSettings {
    /** The longest reply. It is below the length that the first bytes of a TLS server would mean to a client without TLS. */
    private static final int MAX_REPLY_BYTES = 320 << 20;

    private static final String KAFKA_HOST_CHECK = "zookeeper.ssl.endpoint.identification.algorithm";

    /** Kafka's keys, and ZooKeeper's for the same. */
    private static final Map<String, String> KAFKA_KEYS = Map.ofEntries(
            Map.entry("zookeeper.ssl.client.enable", ZKClientConfig.SECURE_CLIENT),
            Map.entry("zookeeper.ssl.keystore.location", "zookeeper.ssl.keyStore.location"),
            Map.entry("zookeeper.ssl.keystore.password", "zookeeper.ssl.keyStore.password"),
            Map.entry("zookeeper.ssl.keystore.type", "zookeeper.ssl.keyStore.type"),
            Map.entry("zookeeper.ssl.truststore.location", "zookeeper.ssl.trustStore.location"),
            Map.entry("zookeeper.ssl.truststore.password", "zookeeper.ssl.trustStore.password"),
            Map.entry("zookeeper.ssl.truststore.type", "zookeeper.ssl.trustStore.type"),
            Map.entry("zookeeper.ssl.enabled.protocols", "zookeeper.ssl.enabledProtocols"),
            Map.entry("zookeeper.ssl.cipher.suites", "zookeeper.ssl.ciphersuites"),
            Map.entry("zookeeper.ssl.crl.enable", "zookeeper.ssl.crl"),
            Map.entry("zookeeper.ssl.ocsp.enable", "zookeeper.ssl.ocsp"),
            Map.entry(KAFKA_HOST_CHECK, "zookeeper.ssl.hostnameVerification"));

    /** ZooKeeper's client knows only the one JAAS configuration of the process. So that has a section for each side. */
    private static final Map<String, AppConfigurationEntry[]> SECTIONS = new ConcurrentHashMap<>();

    private final String side;
    private final ZKClientConfig config = new ZKClientConfig();
    private final List<String> digests;

    /** {@code side} is {@code source} or {@code target}. */
    ClientSettings(
            String side,
            @Nullable Path properties,
            @Nullable Path jaas,
            @Nullable Path digest,
            Map<String, String> environment) {
        this.side = side;
        if (properties != null) {
            readProperties(properties);
        }
        // Only this socket has TLS, and it sends many requests with one system call.
        config.setProperty(ZKClientConfig.ZOOKEEPER_CLIENT_CNXN_SOCKET, "org.apache.zookeeper.ClientCnxnSocketNetty");
        config.setProperty(ZKClientConfig.JUTE_MAXBUFFER, String.valueOf(MAX_REPLY_BYTES));
        config.setProperty(ZKClientConfig.ENABLE_CLIENT_SASL_KEY, String.valueOf(jaas != null));
        if (jaas != null) {
            readJaas(jaas);
        }
        String variable = "ZOOKEEPER_" + side.toUpperCase(Locale.ROOT) + "_DIGEST";
        digests = (digest == null
                        ? Failure.checkDecoded(environment.getOrDefault(variable, ""), variable)
                        : text(digest, "digest"))
                .lines()
                .filter(line -> !line.isBlank())
                .toList();
        if ((digest != null && digests.isEmpty()) || digests.stream().anyMatch(line -> !line.contains(":"))) {
            throw Failure.usage((digest == null ? variable : digest) + " must have one user:password in each line.");
        }
    }

    private void readProperties(Path file) {
        Properties all = new Properties();
        try {
            all.load(new StringReader(text(file, "config")));
        } catch (IOException | IllegalArgumentException invalid) {
            throw Failure.usage(file + " is no file of properties: " + invalid.getMessage());
        }
        List<String> keys = all.stringPropertyNames().stream()
                .filter(key -> key.startsWith("zookeeper."))
                .toList();
        if (keys.isEmpty()) {
            throw Failure.usage(file + " has no key that begins with 'zookeeper.', such as zookeeper.client.secure.");
        }
        for (String key : keys) {
            String value = all.getProperty(key).strip();
            String known = KAFKA_KEYS.getOrDefault(key, key);
            // ZooKeeper would read any other word as false, and send the logins and the data without TLS.
            if (known.equals(ZKClientConfig.SECURE_CLIENT) && !value.matches("(?i)true|false")) {
                throw Failure.usage(key + " in " + file + " must be true or false, and is '" + value + "'.");
            }
            if (known.endsWith("Store.location") && !value.isEmpty() && !new File(value).canRead()) {
                throw Failure.usage(
                        key + " in " + file + " must name a file that can be read, and is '" + value + "'.");
            }
            config.setProperty(known, key.equals(KAFKA_HOST_CHECK) ? String.valueOf(!value.isEmpty()) : value);
        }
    }

    private void readJaas(Path file) {
        String section = config.getProperty(
                ZKClientConfig.LOGIN_CONTEXT_NAME_KEY, ZKClientConfig.LOGIN_CONTEXT_NAME_KEY_DEFAULT);
        AppConfigurationEntry[] entries;
        try {
            entries = Configuration.getInstance("JavaLoginConfig", new URIParameter(file.toUri()))
                    .getAppConfigurationEntry(section);
        } catch (NoSuchAlgorithmException invalid) {
            // The parser's message can quote a password, and the name can be one.
            Matcher line = Pattern.compile("Line [0-9]+").matcher(ClientLog.rootCause(invalid));
            throw Failure.usage("--" + side + "-jaas must name a file that can be read as a JAAS file."
                    + (line.find() ? " " + line.group() + " is wrong." : ""));
        }
        if (entries == null && text(file, "jaas").startsWith(section)) {
            throw Failure.usage(file + " begins with a byte order mark. Save it as UTF-8 without one.");
        } else if (entries == null) {
            throw Failure.usage(file + " has no section " + section + ". Add it, or name another one with "
                    + ZKClientConfig.LOGIN_CONTEXT_NAME_KEY + " in the file of --" + side + "-config.");
        }
        SECTIONS.put(side, Stream.of(entries).map(ClientSettings::withOwnModule).toArray(AppConfigurationEntry[]::new));
        Configuration.setConfiguration(new Configuration() {
            @Override
            public AppConfigurationEntry @Nullable [] getAppConfigurationEntry(String name) {
                return SECTIONS.get(name);
            }
        });
        config.setProperty(ZKClientConfig.LOGIN_CONTEXT_NAME_KEY, side);
        // In this mode, which is its default, the client refuses DIGEST-MD5.
        config.setProperty("zookeeper.fips-mode", config.getProperty("zookeeper.fips-mode", "false"));
    }

    /** Kafka's guides name one of its own modules for a password. The copy lacks those, and ZooKeeper's does the same. */
    private static AppConfigurationEntry withOwnModule(AppConfigurationEntry entry) {
        return entry.getOptions().keySet().containsAll(List.of("username", "password"))
                ? new AppConfigurationEntry(
                        DigestLoginModule.class.getName(), entry.getControlFlag(), entry.getOptions())
                : entry;
    }

    private String text(Path file, String option) {
        try {
            return SavedText.decode(Files.readAllBytes(file));
        } catch (IllegalArgumentException otherEncoding) {
            throw Failure.usage(file + " " + otherEncoding.getMessage() + ".");
        } catch (IOException failed) {
            // The name is left out, because somebody may have given the password in its place.
            throw Failure.usage("--" + side + "-" + option + " must name a file that can be read ("
                    + failed.getClass().getSimpleName() + ").");
        }
    }

    String side() {
        return side;
    }

    ZKClientConfig config() {
        return config;
    }

    /** Each is {@code user:password}. */
    List<String> digests() {
        return digests;
    }
}
