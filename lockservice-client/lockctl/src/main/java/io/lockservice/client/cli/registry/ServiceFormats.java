package io.lockservice.client.cli.registry;

import io.lockservice.api.Name;
import io.lockservice.api.ProblemException;
import io.lockservice.client.calls.ServiceApi;
import io.lockservice.client.cli.shell.CommandFailure;
import io.lockservice.text.HostAddress;
import io.lockservice.text.HostPort;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Locale;

/** Names and output formats shared by the commands for services. */
final class ServiceFormats {
    private ServiceFormats() {}

    /** Returns {@code name} if it is valid for a service or an instance; otherwise throws a usage error. */
    static String plain(String name) {
        if (name.isEmpty() || name.indexOf('/') >= 0) {
            throw CommandFailure.usage(
                    "names of services and instances, such as web, have no slash; this is '" + name + "'");
        }
        try {
            Name.checkComponent(name);
        } catch (ProblemException e) {
            throw CommandFailure.usage("'" + name + "' is not a valid name for a service or an instance: "
                    + e.problem().detail());
        }
        return name;
    }

    static String hostAndPort(ServiceApi.Instance instance) {
        return HostPort.of(instance.address(), instance.port());
    }

    /** One spelling for all that mean the same IP address or host name. Looks nothing up. */
    static String comparable(String host) {
        try {
            return HostAddress.isIp(host)
                    ? InetAddress.getByName(host).getHostAddress()
                    : host.toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
        } catch (UnknownHostException e) {
            return host;
        }
    }
}
