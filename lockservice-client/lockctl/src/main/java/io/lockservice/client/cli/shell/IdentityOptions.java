package io.lockservice.client.cli.shell;

import io.lockservice.client.credentials.BearerToken;
import io.lockservice.client.credentials.Tls;
import io.lockservice.client.internal.AccessDefaults;
import io.lockservice.spi.Setting;
import io.lockservice.text.SystemText;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** The trusted CA and the credentials of {@code lockctl}: options of every command, each with an environment variable. */
public final class IdentityOptions {
    @Option(
            names = "--authority",
            paramLabel = "FILE",
            scope = ScopeType.INHERIT,
            description =
                    "CA certificate that verifies the replicas; default: $LOCKSERVICE_AUTHORITY, or the CAs that Java"
                            + " trusts")
    private @Nullable Path authority;

    @Option(
            names = "--certificate",
            paramLabel = "FILE",
            scope = ScopeType.INHERIT,
            description = "client certificate for https; default: $LOCKSERVICE_CERTIFICATE")
    private @Nullable Path certificate;

    @Option(
            names = "--key",
            paramLabel = "FILE",
            scope = ScopeType.INHERIT,
            description = "client key; default: $LOCKSERVICE_KEY, or the certificate's file with the extension .key")
    private @Nullable Path key;

    @Option(
            names = "--bearer-token-file",
            paramLabel = "FILE",
            scope = ScopeType.INHERIT,
            description = "file with a bearer token; default: $LOCKSERVICE_BEARER_TOKEN_FILE, or the token in"
                    + " $LOCKSERVICE_BEARER_TOKEN")
    private @Nullable Path tokenFile;

    /** Returns the settings of a client. A token's file hides the token in the variable. */
    Map<Setting, String> settings(Console console) {
        Map<Setting, String> settings = new EnumMap<>(Setting.class);
        files(console).forEach((setting, file) -> settings.put(setting, file.toString()));
        String token = console.variable(Setting.BEARER_TOKEN.variable());
        if (token != null) {
            settings.put(Setting.BEARER_TOKEN, token);
        }
        return settings;
    }

    /** Reads the files for connections that are not the client's. They were checked when the client was made. */
    Tls tls(Console console) {
        Path trusted = file(authority, Setting.AUTHORITY, console);
        Path own = file(certificate, Setting.CERTIFICATE, console);
        Tls tls = trusted == null ? Tls.DEFAULT : Tls.DEFAULT.withAuthority(trusted);
        return own == null ? tls : tls.withCertificate(own, keyOf(own, console));
    }

    @Nullable
    Path authority(Console console) {
        return file(authority, Setting.AUTHORITY, console);
    }

    /** Returns the token for connections that are not the client's. */
    BearerToken token(Console console) {
        Path file = file(tokenFile, Setting.BEARER_TOKEN_FILE, console);
        return file == null ? BearerToken.of(console.variable(Setting.BEARER_TOKEN.variable())) : BearerToken.in(file);
    }

    /** The variables with which another {@code lockctl} uses the same files, wherever it runs. */
    Map<String, String> environment(Console console) {
        Map<String, String> variables = new LinkedHashMap<>();
        files(console)
                .forEach((setting, file) ->
                        variables.put(setting.variable(), file.toAbsolutePath().toString()));
        return variables;
    }

    private Map<Setting, Path> files(Console console) {
        Map<Setting, Path> files = new EnumMap<>(Setting.class);
        Path own = file(certificate, Setting.CERTIFICATE, console);
        put(files, Setting.AUTHORITY, file(authority, Setting.AUTHORITY, console));
        put(files, Setting.CERTIFICATE, own);
        put(files, Setting.KEY, own == null ? null : keyOf(own, console));
        put(files, Setting.BEARER_TOKEN_FILE, file(tokenFile, Setting.BEARER_TOKEN_FILE, console));
        return files;
    }

    private Path keyOf(Path own, Console console) {
        Path named = file(key, Setting.KEY, console);
        return named == null ? AccessDefaults.keyOf(own) : named;
    }

    private static @Nullable Path file(@Nullable Path option, Setting setting, Console console) {
        String value = console.variable(setting.variable());
        if (option != null || value == null) {
            return option;
        }
        try {
            return Path.of(value);
        } catch (InvalidPathException invalid) {
            String lost = SystemText.problem(value, System.getProperty(SystemText.ENCODING));
            throw CommandFailure.usage(
                    setting.variable() + " " + (lost == null ? "is not a path on this system; name a file" : lost));
        }
    }

    private static void put(Map<Setting, Path> files, Setting setting, @Nullable Path file) {
        if (file != null) {
            files.put(setting, file);
        }
    }
}
