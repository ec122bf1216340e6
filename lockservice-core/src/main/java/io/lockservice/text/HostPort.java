package io.lockservice.text;

/** Writes a host and a port as one text, as in URLs and the Host header (RFC 3986, section 3.2). */
public final class HostPort {
    private HostPort() {}

    /** {@code host:port}, with an IPv6 address in brackets. */
    public static String of(String host, int port) {
        return host(host) + ":" + port;
    }

    /** The host alone, with an IPv6 address in brackets. */
    public static String host(String host) {
        return host.indexOf(':') < 0 ? host : "[" + host + "]";
    }

    /** The URL of a replica: {@code https} with TLS, else {@code http}. */
    public static String url(boolean tls, String host, int port) {
        return (tls ? "https://" : "http://") + of(host, port);
    }
}
