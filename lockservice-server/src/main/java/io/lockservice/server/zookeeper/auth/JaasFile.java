package io.lockservice.server.zookeeper.auth;

import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.security.URIParameter;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.Configuration;
import org.jspecify.annotations.Nullable;

/**
 * The section {@code Server} of a JAAS file. Only the options of its modules count. No module is loaded, and the JVM's own JAAS
 * configuration stays as it is. Immutable.
 */
final class JaasFile {
    private static final String USER = "user_";

    /** The JDK's message, in any language, begins its second line with the number of the line that is wrong. */
    private static final Pattern LINE = Pattern.compile("\n\t\\D{0,12}([0-9]{1,7}) ?:");

    private final Map<String, String> passwords = new HashMap<>();
    private final @Nullable KerberosService kerberos;

    /**
     * Reads the file, which has this content. Blocks.
     *
     * @throws IllegalArgumentException with what is wrong, and without a password
     */
    JaasFile(Path file, byte[] content) {
        KerberosService service = null;
        for (AppConfigurationEntry module : modules(file, content)) {
            Map<String, ?> options = module.getOptions();
            options.forEach((key, value) -> {
                if (key.startsWith(USER)) {
                    passwords.put(key.substring(USER.length()), value.toString());
                }
            });
            if (service == null && module.getLoginModuleName().endsWith(".Krb5LoginModule")) {
                service = KerberosService.of(options, file);
            }
        }
        if (service == null && passwords.isEmpty()) {
            throw new IllegalArgumentException(
                    "its section Server lets nobody log in; give a module options such as user_kafka=\"PASSWORD\", or name Krb5LoginModule");
        }
        kerberos = service;
    }

    private static AppConfigurationEntry[] modules(Path file, byte[] content) {
        if (content.length > 0 && content[0] < 0) {
            throw new IllegalArgumentException(
                    "does not begin with a section; save it as UTF-8 without a byte order mark");
        }
        AppConfigurationEntry[] modules;
        try {
            modules = Configuration.getInstance("JavaLoginConfig", new URIParameter(file.toUri()))
                    .getAppConfigurationEntry("Server");
        } catch (NoSuchAlgorithmException wrong) {
            // The JDK quotes the text that it has found, which may be a password. So neither its message nor the cause
            // goes on.
            Matcher line = LINE.matcher(String.valueOf(wrong.getCause()));
            throw new IllegalArgumentException(
                    "has a mistake" + (line.find() ? " at or before line " + line.group(1) : "")
                            + "; write it such as: Server { org.apache.zookeeper.server.auth.DigestLoginModule required user_kafka=\"PASSWORD\"; };");
        }
        if (modules == null) {
            throw new IllegalArgumentException(
                    "has no section Server with a module; give the JAAS file of ZooKeeper's servers, not that of a client");
        }
        return modules;
    }

    boolean hasPasswords() {
        return !passwords.isEmpty();
    }

    @Nullable
    String passwordOf(String user) {
        return passwords.get(user);
    }

    @Nullable
    KerberosService kerberos() {
        return kerberos;
    }
}
