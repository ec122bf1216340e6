package io.lockservice.comparison.registry;

import io.lockservice.comparison.system.Calls;
import io.vertx.core.buffer.Buffer;
import java.util.List;

/** The requests of one registry. All instances are at 127.0.0.1, unless a method says otherwise. */
interface Registry {
    /** How often a checked instance is checked. */
    int CHECK_SECONDS = 5;

    /** How long a check may take. */
    int TIMEOUT_SECONDS = 2;

    String name();

    List<Integer> httpPorts();

    List<Integer> dnsPorts();

    /** Does what is needed before {@link #register}, once the servers run. */
    default void prepare(Calls calls) {}

    /** Registers an instance without a check, or changes it. */
    Calls.Json register(String service, String id, String address, int port);

    /** Registers an instance that the server which gets this request, or the leader, checks by HTTP. */
    Calls.Json registerChecked(String service, String id, int port, String path);

    /** The path that returns the healthy instances of a service. */
    String lookup(String service);

    /** The same, once the service has changed after the reply that had {@code index} in the header {@link #indexHeader}. */
    String watch(String service, String index);

    String indexHeader();

    /** The number of instances in the reply to {@link #lookup}. */
    int count(Buffer reply);

    String dnsName(String service);
}
