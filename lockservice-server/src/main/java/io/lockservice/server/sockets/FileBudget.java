package io.lockservice.server.sockets;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/** Divides the file descriptors of the process. A replica exits if its journal cannot open a file, so clients never get all descriptors. */
public record FileBudget(int files) {
    /** The JVM has already raised the soft limit to the hard limit. */
    public static final FileBudget OF_PROCESS = new FileBudget(limitOfProcess());

    private static final int MIN_OWN_FILES = 256;
    private static final int MAX_CHECK_FILES = 2_400;
    private static final int MAX_DNS_FILES = 1_000;

    private static int limitOfProcess() {
        long limit = ModuleLayer.boot().findModule("jdk.management").isPresent()
                        && ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                ? unix.getMaxFileDescriptorCount()
                : 0;
        return limit <= 0 ? Integer.MAX_VALUE : (int) Math.min(limit, Integer.MAX_VALUE);
    }

    /** For the journal, checkpoints, the bus and Java itself. */
    private int ownFiles() {
        return Math.min(files / 2, Math.max(MIN_OWN_FILES, files / 32));
    }

    private int checkFiles() {
        return Math.min(MAX_CHECK_FILES, files / 8);
    }

    /** For health checks. The rest of their files is for their reserve and their lookups. */
    public int checkConnections() {
        return checkFiles() * 5 / 6;
    }

    /** For all sockets that the client ports have accepted, see {@link AcceptedSockets}. */
    int sockets() {
        return files - ownFiles() - checkFiles();
    }

    /** The part of the sockets that DNS may use. */
    public int dnsConnections() {
        return Math.min(MAX_DNS_FILES, sockets() / 16);
    }

    /** For HTTP, channels and ZooKeeper's ports. The other sockets are for their reserve, for handshakes and for refusals. */
    public int connections() {
        return (sockets() - dnsConnections()) / 6 * 5;
    }
}
