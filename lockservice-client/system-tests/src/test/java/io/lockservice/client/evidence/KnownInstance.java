package io.lockservice.client.evidence;

/**
 * An instance of a service. Each program has its own port, which shows which program registered the instance.
 *
 * @param service the name of the service
 * @param id the id of the instance
 * @param port the port of its program
 */
record KnownInstance(String service, String id, int port) {
    @Override
    public String toString() {
        return id + ":" + port;
    }
}
