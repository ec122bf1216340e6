package io.lockservice.client.internal.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.client.LockServiceClient;
import io.lockservice.process.Programs;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Starts a client in a new JVM that claims to run on macOS, because Netty warns only once in each. */
@Tag("slow")
class MacDnsWarningTest {
    private static final String WARNING = "netty-resolver-dns-native-macos";
    private static final String LATER = "a later line of the same logger";

    @Test
    void aClientStartsWithoutTheWarningAndLeavesTheLoggerAsItWas() throws Exception {
        String output = outputOnMacOs(false);
        assertFalse(output.contains(WARNING), output);
        assertTrue(output.contains(LATER), output);
    }

    @Test
    void aProgramThatHasSetUpTheLoggerGetsTheWarning() throws Exception {
        String output = outputOnMacOs(true);
        assertTrue(output.contains(WARNING), output);
    }

    private static String outputOnMacOs(boolean setsLevel) throws Exception {
        List<String> options = List.of("-DsetsLevel=" + setsLevel);
        Programs.Result program =
                Programs.run(Programs.java(MacDnsWarningTest.class, System.getProperty("java.class.path"), options));
        assertEquals(0, program.status(), program.output());
        return program.output();
    }

    public static void main(String[] arguments) throws IOException {
        Logger logger = Logger.getLogger("io.netty.resolver.dns.DnsServerAddressStreamProviders");
        if (Boolean.getBoolean("setsLevel")) {
            logger.setLevel(Level.WARNING);
        }
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            // The JDK has chosen its own sockets by now, and lacks those of another system.
            System.setProperty("os.name", "Mac OS X");
            LockServiceClient.connect("http://127.0.0.1:" + silent.getLocalPort())
                    .close();
        }
        assertNull(logger.getFilter());
        logger.warning(LATER);
    }
}
