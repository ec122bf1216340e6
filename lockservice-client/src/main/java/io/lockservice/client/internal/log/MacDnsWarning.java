package io.lockservice.client.internal.log;

import java.util.function.Supplier;
import java.util.logging.Filter;
import java.util.logging.Logger;

/**
 * Hides Netty's warning that its library for the DNS of macOS is missing. That library would change nothing, because Vert.x chooses the
 * name servers itself. Only the JDK's logging is touched, and only while Vert.x starts. Thread-safe.
 */
public final class MacDnsWarning {
    private static final String LOGGER = "io.netty.resolver.dns.DnsServerAddressStreamProviders";

    private MacDnsWarning() {}

    /** Runs {@code start}, and drops the warning if this thread logs it meanwhile. */
    public static <T> T hiddenDuring(Supplier<T> start) {
        // A small runtime lacks the module for logging.
        boolean canWarn = System.getProperty("os.name", "").startsWith("Mac")
                && ModuleLayer.boot().findModule("java.logging").isPresent();
        return canWarn ? JdkLogging.filtered(start) : start.get();
    }

    /** A class of its own, so that it is loaded only if the module exists. */
    private static final class JdkLogging {
        private JdkLogging() {}

        static synchronized <T> T filtered(Supplier<T> start) {
            Logger logger = Logger.getLogger(LOGGER);
            // A program that has set up this logger decides itself.
            if (logger.getFilter() != null || logger.getLevel() != null) {
                return start.get();
            }
            Thread starter = Thread.currentThread();
            Filter filter = line -> !starter.equals(Thread.currentThread())
                    || !String.valueOf(line.getMessage()).contains("netty-resolver-dns-native-macos");
            logger.setFilter(filter);
            try {
                return start.get();
            } finally {
                logger.setFilter(null);
            }
        }
    }
}
