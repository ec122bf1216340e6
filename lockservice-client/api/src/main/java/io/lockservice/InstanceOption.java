package io.lockservice;

import io.lockservice.spi.Options;
import java.util.Map;

/** An option for the registration of an instance. Create options with the static factory methods. */
public interface InstanceOption {
    /** The instance gets no traffic before {@link Registration#reportUp}. */
    static InstanceOption down(String reason) {
        return new Options.Down(reason);
    }

    /** The instance gets traffic only while the cell's requests for this path succeed, such as {@code /health}. */
    static InstanceOption httpCheck(String path) {
        return check(Map.of("http", path));
    }

    /** Any other check, with the fields of the HTTP API, such as {@code Map.of("tcp", true, "intervalMs", 1000)}. */
    static InstanceOption check(Map<String, ?> fields) {
        return new Options.Check(Map.copyOf(fields));
    }
}
