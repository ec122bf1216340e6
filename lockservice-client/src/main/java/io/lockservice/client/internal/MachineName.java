package io.lockservice.client.internal;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;

/** The name of this machine, as sessions show it. Never waits for DNS. Thread-safe. */
public final class MachineName {
    private static final int MAX_CHARS = 64;

    private static volatile String name = "";

    static {
        // Not a FileChannel, because reading from one fails in an interrupted thread.
        try (InputStream kernel = new FileInputStream("/proc/sys/kernel/hostname")) {
            name = asHeader(new String(kernel.readAllBytes(), StandardCharsets.UTF_8));
        } catch (IOException notLinux) {
            name = asHeader(
                    System.getenv().getOrDefault("COMPUTERNAME", System.getenv().getOrDefault("HOSTNAME", "")));
            if (name.isEmpty()) {
                Thread.ofPlatform().name("lockservice-host-name").daemon().start(MachineName::lookUp);
            }
        }
    }

    private MachineName() {}

    /** Empty as long as the name is not known. */
    public static String get() {
        return name;
    }

    /** The text as the cell accepts it: at most 64 visible ASCII characters. */
    public static String asHeader(String text) {
        String visible = text.strip().replaceAll("[^!-~]", "?");
        return visible.substring(0, Math.min(visible.length(), MAX_CHARS));
    }

    /** Java tells the name only after it has resolved it, which can take seconds. */
    private static void lookUp() {
        try {
            name = asHeader(InetAddress.getLocalHost().getHostName());
        } catch (UnknownHostException unresolved) {
            // Sessions then show only their address.
        }
    }
}
