package io.lockservice.client.cli.shell;

import io.lockservice.client.ClientOptions;
import io.lockservice.client.credentials.BearerToken;
import io.lockservice.client.credentials.Tls;
import io.lockservice.client.internal.AccessDefaults;
import io.lockservice.text.SystemText;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** The trusted CA and the credentials of {@code lockctl}: options of every command, each with an environment variable. */
public final class IdentityOptions {
    private static final String AUTHORITY = "LOCKSERVICE_AUTHORITY";
    private static final String CERTIFICATE = "LOCKSERVICE_CERTIFICATE";
    private static final String KEY = "LOCKSERVICE_KEY";
    private static final String TOKEN_FILE = "LOCKSERVICE_BEARER_TOKEN_FILE";
    private static final String TOKEN = "LOCKSERVICE_BEARER_TOKEN";

    @Option(
            names = "--authority",
            paramLabel = "FILE",
            scope = ScopeType.INHERIT,
            description =
                    "certificate of the CA that signed the replicas' certificates, for https addresses; default: the"
                            + " variable LOCKSERVICE_AUTHORITY, or else the CAs that Java trusts")
    private @Nullable Path authority;

    @Option(
            names = "--certificate",
            paramLabel = "FILE",
            scope = ScopeType.INHERIT,
            description = "your own certificate, for https addresses; default: the variable LOCKSERVICE_CERTIFICATE")
    private @Nullable Path certificate;

    @Option(
            names = "--key",
            paramLabel = "FILE",
            scope = ScopeType.INHERIT,
            description = "the key of your certificate; default: the variable LOCKSERVICE_KEY, or else the file of the"
                    + " certificate with the ending .key")
    private @Nullable Path key;

    @Option(
            names = "--bearer-token-file",
            paramLabel = "FILE",
            scope = ScopeType.INHERIT,
            description =
                    "file with a bearer token to send; default: the variable LOCKSERVICE_BEARER_TOKEN_FILE, or else the"
                            + " token in LOCKSERVICE_BEARER_TOKEN")
    private @Nullable Path tokenFile;

    /** Sets the options of a client. */
    ClientOptions applyTo(ClientOptions options, Console console) {
        Path trusted = file(authority, AUTHORITY, console);
        Path own = file(certificate, CERTIFICATE, console);
        Path token = file(tokenFile, TOKEN_FILE, console);
        try {
            if (trusted != null) {
                options.authority(trusted);
            }
            if (own != null) {
                options.certificate(own, keyOf(own, console));
            }
            return token == null ? options.bearerToken(console.variable(TOKEN)) : options.bearerTokenFile(token);
        } catch (IllegalArgumentException unusable) {
            throw CommandFailure.usage(String.valueOf(unusable.getMessage()));
        }
    }

    /** Reads the files for connections that are not the client's. They were checked by {@link #applyTo}. */
    Tls tls(Console console) {
        Path trusted = file(authority, AUTHORITY, console);
        Path own = file(certificate, CERTIFICATE, console);
        Tls tls = trusted == null ? Tls.DEFAULT : Tls.DEFAULT.withAuthority(trusted);
        return own == null ? tls : tls.withCertificate(own, keyOf(own, console));
    }

    @Nullable
    Path authority(Console console) {
        return file(authority, AUTHORITY, console);
    }

    /** Returns the token for connections that are not the client's. */
    BearerToken token(Console console) {
        Path file = file(tokenFile, TOKEN_FILE, console);
        return file == null ? BearerToken.of(console.variable(TOKEN)) : BearerToken.in(file);
    }

    /** The variables with which another {@code lockctl} uses the same files, wherever it runs. */
    Map<String, String> environment(Console console) {
        Map<String, String> variables = new LinkedHashMap<>();
        Path own = file(certificate, CERTIFICATE, console);
        put(variables, AUTHORITY, file(authority, AUTHORITY, console));
        put(variables, CERTIFICATE, own);
        put(variables, KEY, own == null ? null : keyOf(own, console));
        put(variables, TOKEN_FILE, file(tokenFile, TOKEN_FILE, console));
        return variables;
    }

    private Path keyOf(Path own, Console console) {
        Path named = file(key, KEY, console);
        return named == null ? AccessDefaults.keyOf(own) : named;
    }

    private static @Nullable Path file(@Nullable Path option, String variable, Console console) {
        String value = console.variable(variable);
        if (option != null || value == null) {
            return option;
        }
        try {
            return Path.of(value);
        } catch (InvalidPathException invalid) {
            String lost = SystemText.problem(value, System.getProperty(SystemText.ENCODING));
            throw CommandFailure.usage(
                    variable + " " + (lost == null ? "is not a path on this system; name a file" : lost));
        }
    }

    private static void put(Map<String, String> variables, String name, @Nullable Path file) {
        if (file != null) {
            variables.put(name, file.toAbsolutePath().toString());
        }
    }
}
