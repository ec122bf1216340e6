package io.lockservice.client.cli.registry;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockservice.api.Name;
import io.lockservice.api.ProblemException;
import io.lockservice.client.cli.shell.CommandFailure;
import io.lockservice.client.protocol.Paths;
import io.lockservice.text.HostAddress;
import io.lockservice.text.HostPort;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Names, paths and output formats shared by the commands for services. */
final class ServiceFormats {
    private ServiceFormats() {}

    static String path(String service) {
        return Paths.service(plain(service));
    }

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

    static String hostAndPort(JsonNode instance) {
        return HostPort.of(
                instance.path("address").asText(), instance.path("port").asInt());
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

    /** An older cell names no status, and has only instances that are up. */
    static String status(JsonNode instance) {
        return instance.path("status").asText(StatusOption.UP);
    }

    static String texts(JsonNode list) {
        List<String> texts = new ArrayList<>();
        list.forEach(each -> texts.add(each.asText()));
        return String.join(",", texts);
    }

    static String pairs(JsonNode object) {
        List<String> pairs = new ArrayList<>();
        object.properties()
                .forEach(entry ->
                        pairs.add(entry.getKey() + "=" + entry.getValue().asText()));
        return String.join(",", pairs);
    }
}
