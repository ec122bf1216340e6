package io.lockservice;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * An instance of a service. Endpoints are immutable.
 *
 * @param id the instance id, which must be unique within the service. Use the same id after a restart
 * @param address an IP address or a host name, without a port
 * @param port the port, from 1 to 65,535
 * @param tags labels that callers can use to filter instances
 * @param metadata any additional information for callers
 * @param weight the instance's share of the requests relative to other instances, from 1 to 65,535
 */
public record Endpoint(
        String id, String address, int port, List<String> tags, Map<String, String> metadata, int weight) {
    /** Creates an endpoint with immutable copies of the tags and metadata. */
    public Endpoint {
        tags = List.copyOf(tags);
        metadata = Map.copyOf(metadata);
    }

    /** Creates an endpoint that has no tags or metadata, and a weight of 1. */
    public static Endpoint of(String id, String address, int port) {
        return new Endpoint(id, address, port, List.of(), Map.of(), 1);
    }

    /** Returns a copy with these tags. */
    public Endpoint withTags(String... values) {
        return new Endpoint(id, address, port, List.of(values), metadata, weight);
    }

    /** Returns a copy with an additional metadata entry. */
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
