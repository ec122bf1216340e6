package io.lockservice.comparison.system;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/** What the operating system allows, checked before something fails half-way. */
public final class Limits {
    /** Libraries, logs and what Java itself has open. */
    private static final int OTHER_FILES = 500;

    private Limits() {}

    /**
     * Checks that a process may have this number of connections.
     *
     * @throws IllegalStateException if it may not
     */
    public static void checkConnections(int connections) {
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
                && system.getMaxFileDescriptorCount() < connections + OTHER_FILES) {
            throw new IllegalStateException(connections + " connections need more open files than the "
                    + system.getMaxFileDescriptorCount() + " that are allowed here. Raise the limit: ulimit -n");
        }
    }
}
