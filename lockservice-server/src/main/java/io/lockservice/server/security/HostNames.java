package io.lockservice.server.security;

import io.lockservice.api.ProblemCode;
import io.lockservice.api.ProblemException;
import io.lockservice.server.config.CellConfig;
import io.lockservice.server.config.CellConfig.Member;
import io.lockservice.text.HostAddress;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The host names under which a replica serves callers without credentials. The owner of a web page can point its name at this machine (DNS
 * rebinding). Only the header {@code Host} then tells the page from a local program: a page can send the headers of a proxy too.
 *
 * <p>Threading: one event loop.
 */
public final class HostNames {
    /** Serves under every name. */
    public static final HostNames ALL = new HostNames(Set.of(), () -> "", Others.SERVED);

    private static final Logger LOG = System.getLogger(HostNames.class.getName());

    /** How containers call their machine. Public DNS has no domain "internal", so no web page has such a name. */
    private static final Set<String> OF_CONTAINERS = Set.of(
            "host.docker.internal",
            "host.containers.internal",
            "host.minikube.internal",
            "host.testcontainers.internal");

    private static final int MAX_REPORTED = 20;
    private static final int MAX_SHOWN_CHARS = 253;

    /** What happens to a request for any other name. */
    private enum Others {
        SERVED,
        REPORTED,
        REFUSED
    }

    private final Set<String> own;
    private final Supplier<String> announced;
    private final Others others;
    private final Set<String> reported = new HashSet<>();

    /** Most clients use the same name, so most requests cost one comparison. */
    private String lastOwn = "localhost";

    private HostNames(Set<String> own, Supplier<String> announced, Others others) {
        this.own = own;
        this.announced = announced;
        this.others = others;
    }

    /**
     * The names of a replica. Without {@code http.allowedHosts}, they matter only where listening on loopback is all that protects
     * the cell.
     *
     * @param isOnLoopback whether the replica listens on loopback only
     * @param servedAll whether the replica has data of an earlier version, which served every name. It must not lock out the clients
     *     of a proxy after an upgrade
     * @param announced the host that the cell tells clients for this replica, which can differ from the configured one
     */
    public static HostNames of(CellConfig config, boolean isOnLoopback, boolean servedAll, Supplier<String> announced) {
        boolean isConfigured = !config.allowedHosts().isEmpty();
        boolean reliesOnLoopback =
                isOnLoopback && !config.security().open() && !Authenticator.acceptsCredentials(config);
        if (config.allowedHosts().contains("*") || !(isConfigured || reliesOnLoopback)) {
            return ALL;
        }
        Set<String> own = new HashSet<>(OF_CONTAINERS);
        config.allowedHosts().forEach(each -> own.add(folded(each)));
        for (Member each : config.replicas()) {
            own.add(folded(each.host()));
            own.add(folded(each.listen()));
        }
        if (isConfigured || !servedAll) {
            return new HostNames(own, announced, Others.REFUSED);
        }
        LOG.log(
                Level.WARNING,
                "this replica has data of an earlier version and still serves every host name, so a web page can reach it by DNS"
                        + " rebinding. Set http.allowedHosts in the configuration to the names that clients use, or to [localhost]");
        return new HostNames(own, announced, Others.REPORTED);
    }

    /** Throws permission-denied if the replica does not serve {@code host}, which is the header {@code Host} without its port. */
    public void check(String host) {
        if (others == Others.SERVED || host.equals(lastOwn)) {
            return;
        }
        String name = folded(host);
        if (isOwn(name)) {
            lastOwn = host;
            return;
        }
        String shown = name.substring(0, Math.min(name.length(), MAX_SHOWN_CHARS));
        String remedy = "add it to http.allowedHosts in the configuration of the cell";
        if (reported.size() < MAX_REPORTED && reported.add(shown)) {
            String what = others == Others.REFUSED ? "refused" : "served";
            LOG.log(Level.WARNING, "{0} a request for the host {1}. If that name is yours, {2}", what, shown, remedy);
        }
        if (others == Others.REFUSED) {
            throw new ProblemException(
                    ProblemCode.PERMISSION_DENIED,
                    "'" + shown + "' is not a host name of this cell; use localhost or an IP address, or " + remedy);
        }
    }

    /** The names below "localhost" always mean this machine (RFC 6761, section 6.3). */
    private boolean isOwn(String name) {
        return name.equals("localhost")
                || name.endsWith(".localhost")
                || own.contains(name)
                || (name.startsWith("[") && name.endsWith("]"))
                || HostAddress.isIp(name)
                || name.equals(folded(announced.get()));
    }

    private static String folded(String host) {
        return (host.endsWith(".") ? host.substring(0, host.length() - 1) : host).toLowerCase(Locale.ROOT);
    }
}
