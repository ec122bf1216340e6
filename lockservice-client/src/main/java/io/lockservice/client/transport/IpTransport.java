package io.lockservice.client.transport;

import io.vertx.core.Future;
import java.net.InetAddress;
import java.util.List;

/**
 * Reaches a replica without looking up its name. The futures may complete on any thread.
 *
 * @hidden
 */
public interface IpTransport {
    /** Like {@link Transport#send}, but connects to {@code ip}. The certificate must still have the name of the call's address. */
    Future<Response> send(Call call, String ip);

    /** Succeeds if this name or IP address accepts a TCP connection. Sends nothing, so it costs the replica no handshake. */
    Future<Void> reach(String host, int port);

    /** Those IP addresses of a name that have the family of the first. The other family leads to the same machines. */
    static List<InetAddress> ofSeparateMachines(List<InetAddress> ips) {
        return ips.stream()
                .filter(each -> each.getAddress().length == ips.getFirst().getAddress().length)
                .distinct()
                .toList();
    }
}
