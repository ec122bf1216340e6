package io.lockservice;

import io.lockservice.spi.Options;
import java.util.Map;

/** An option for registering a service instance. Create options with the static factory methods. */
public interface InstanceOption {
    /** Registers the instance as down, so that it receives no traffic until you call {@link Registration#reportUp}. */
    static InstanceOption down(String reason) {
        return new Options.Down(reason);
    }

    /**
     * Adds an HTTP health check for the given path, such as {@code /health}. The instance receives traffic only while the cell's requests
     * to that path succeed.
     */
    static InstanceOption httpCheck(String path) {
        return check(Map.of("http", path));
    }

    /** Adds any other health check, specified with the fields of the HTTP API, such as {@code Map.of("tcp", true, "intervalMs", 1000)}. */
    static InstanceOption check(Map<String, ?> fields) {
        return new Options.Check(Map.copyOf(fields));
    }
}
