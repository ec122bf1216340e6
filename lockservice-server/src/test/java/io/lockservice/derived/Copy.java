package io.lockservice.derived;

import java.util.Arrays;
import java.util.List;

/**
 * What a client keeps of a service, a node or a directory.
 *
 * @param client tells the clients apart
 * @param name the name of the service, or the full name of the node
 * @param entries the instances, the node or the children, each as {@link #instance} or {@link #node} describes it. Empty for a missing node
 */
public record Copy(String client, Kind kind, String name, List<String> entries) {
    /** What is copied. */
    public enum Kind {
        SERVICE,
        NODE,
        CHILDREN
    }

    /** Describes an instance that is up. */
    public static String instance(String id, String address, int port, String session) {
        return id + " at " + address + ":" + port + " of " + session;
    }

    /** Describes a node. Each change of its content, lock, ACLs or children raises one of its {@code generations}. */
    public static String node(String name, boolean ephemeral, long instance, long... generations) {
        return name + (ephemeral ? " ephemeral " : " ") + instance + " " + Arrays.toString(generations);
    }

    String key() {
        return "copy " + name + " " + kind + " of " + client;
    }
}
