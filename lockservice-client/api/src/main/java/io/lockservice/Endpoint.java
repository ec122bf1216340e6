package io.lockservice;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * An instance of a service. Immutable.
 *
 * @param id unique in its service. Use the same one after a restart
 * @param address an IP address or a host name, without a port
 * @param port 1 to 65,535
 * @param tags labels by which callers select instances
 * @param metadata anything else that callers should know
 * @param weight its share of the requests relative to other instances, 1 to 65,535
 */
public record Endpoint(
        String id, String address, int port, List<String> tags, Map<String, String> metadata, int weight) {
    /** Copies the collections. */
    public Endpoint {
        tags = List.copyOf(tags);
        metadata = Map.copyOf(metadata);
    }

    /** Creates an instance without tags or metadata, with the weight 1. */
    public static Endpoint of(String id, String address, int port) {
        return new Endpoint(id, address, port, List.of(), Map.of(), 1);
    }

    /** Returns a copy with these tags. */
    public Endpoint withTags(String... values) {
        return new Endpoint(id, address, port, List.of(values), metadata, weight);
    }

    /** Returns a copy with one more entry of metadata. */
    public Endpoint withMetadata(String key, String value) {
        Map<String, String> more = new HashMap<>(metadata);
        more.put(key, value);
        return new Endpoint(id, address, port, tags, more, weight);
    }

    /** Returns a copy with this weight. */
    public Endpoint withWeight(int value) {
        return new Endpoint(id, address, port, tags, metadata, value);
    }

    /** Returns {@code address:port} as in a URL, with an IPv6 address in brackets. */
    public String hostAndPort() {
        return (address.contains(":") && !address.startsWith("[") ? "[" + address + "]" : address) + ":" + port;
    }
}
