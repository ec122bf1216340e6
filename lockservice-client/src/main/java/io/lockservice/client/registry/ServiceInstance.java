package io.lockservice.client.registry;

import java.util.List;
import java.util.Map;

/**
 * A registered instance of a service.
 *
 * @param service the name of the service
 * @param id the id of the instance, unique in its service
 * @param instance its address, port, tags, metadata and weight
 * @param session the session that registered it, or empty if the entry was written as an ordinary file. It changes when the instance is
 *     registered again in a new session
 * @param health its health. A {@link Service} lists only instances that are up
 */
public record ServiceInstance(String service, String id, Instance instance, String session, Health health) {
    /** Creates an instance that is up. */
    public ServiceInstance(String service, String id, Instance instance, String session) {
        this(service, id, instance, session, Health.UP);
    }

    /** Returns the IP address or host name. */
    public String address() {
        return instance.address();
    }

    /** Returns the port, 1 to 65,535. */
    public int port() {
        return instance.port();
    }

    /** Returns the labels by which callers can select instances. */
    public List<String> tags() {
        return instance.tags();
    }

    /** Returns the additional key-value pairs that describe the instance. */
    public Map<String, String> metadata() {
        return instance.metadata();
    }

    /** Returns the instance's share of the requests relative to other instances. */
    public int weight() {
        return instance.weight();
    }

    /** Returns {@code address:port} as in a URL, with an IPv6 address in brackets. */
    public String hostAndPort() {
        return instance.hostAndPort();
    }
}
