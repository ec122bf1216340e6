package io.lockservice.server.registry;

import org.jspecify.annotations.Nullable;

/** Whether an instance should get traffic. */
public enum Status {
    /** It should. */
    UP("up"),
    /** It does not work, or not yet. */
    DOWN("down"),
    /** It works, but was taken out of service on purpose. */
    DRAINING("draining");

    private final String label;

    Status(String label) {
        this.label = label;
    }

    /** The name in JSON. */
    public String label() {
        return label;
    }

    /** The status with this label, or null if there is none. */
    public static @Nullable Status of(String label) {
        for (Status each : values()) {
            if (each.label.equals(label)) {
                return each;
            }
        }
        return null;
    }
}
