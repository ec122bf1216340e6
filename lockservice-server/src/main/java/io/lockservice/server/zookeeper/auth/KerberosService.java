package io.lockservice.server.zookeeper.auth;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.security.auth.Subject;
import javax.security.auth.kerberos.KerberosPrincipal;
import javax.security.auth.kerberos.KeyTab;

/**
 * The Kerberos principal of a replica. It only accepts tickets, so it never asks the KDC. The JDK reads the keytab again when it has changed.
 *
 * @param name the first part of the principal, usually {@code zookeeper}
 * @param localRealm the realm whose principals can have short names
 */
record KerberosService(Subject subject, String name, String localRealm) {
    private static final Pattern PRINCIPAL = Pattern.compile("([^/@]*)(/[^/@]*)?(@[^/@]*)");

    /** Takes the options of {@code Krb5LoginModule}. Blocks. Throws an {@link IllegalArgumentException} if they cannot be used. */
    static KerberosService of(Map<String, ?> options, Path jaasFile) {
        if (!(options.get("keyTab") instanceof String written)
                || !(options.get("principal") instanceof String name)
                || name.indexOf('/') < 1) {
            throw new IllegalArgumentException(
                    "Krb5LoginModule needs options such as keyTab=\"zookeeper.keytab\" and principal=\"zookeeper/HOST@REALM\"");
        }
        KerberosPrincipal principal;
        try {
            principal = new KerberosPrincipal(name);
        } catch (IllegalArgumentException wrong) {
            throw new IllegalArgumentException(
                    "'" + name + "' is no Kerberos principal; write it such as zookeeper/HOST@REALM", wrong);
        }
        Path file = jaasFile.resolveSibling(written.replaceFirst("^(file|FILE):", ""));
        if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
            throw new IllegalArgumentException("the keytab " + file + " is missing, or this user may not read it");
        }
        KeyTab keys = KeyTab.getInstance(principal, file.toFile());
        if (keys.getKeys(principal).length == 0) {
            throw new IllegalArgumentException("the keytab " + file + " has no key of " + principal.getName()
                    + " that Java can use; klist -ke shows its principals and types of keys");
        }
        Subject subject = new Subject(true, Set.of(principal), Set.of(), Set.of(keys));
        return new KerberosService(subject, name.substring(0, name.indexOf('/')), defaultRealm(principal));
    }

    private static String defaultRealm(KerberosPrincipal own) {
        try {
            return new KerberosPrincipal("anybody").getRealm();
        } catch (IllegalArgumentException noConfiguration) {
            return own.getRealm();
        }
    }

    /** The name of a client in ACLs. A principal of another realm keeps all its parts, so it cannot pose as a local one. */
    String nameOf(String client, boolean removesHost, boolean removesRealm) {
        Matcher parts = PRINCIPAL.matcher(client);
        if (!parts.matches() || !parts.group(3).equals("@" + localRealm)) {
            return client;
        }
        return parts.group(1)
                + (removesHost || parts.group(2) == null ? "" : parts.group(2))
                + (removesRealm ? "" : parts.group(3));
    }
}
