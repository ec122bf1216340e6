package io.lockservice.client.cli;

import io.lockservice.client.cli.shell.Console;
import io.lockservice.client.cli.shell.StandardInput;
import io.lockservice.client.cli.shell.StandardOutput;
import io.lockservice.client.internal.libraries.Libraries;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.logging.Level;
import java.util.logging.LogManager;
import java.util.logging.Logger;
import picocli.CommandLine.Help.Ansi;

/** The main class of {@code lockctl}. */
public final class Main {
    private static final String NAME_SERVER = "io.netty.resolver.dns.defaultNameServerFallback";
    private static final String FLIGHT_RECORDER = "io.netty.jfr.enabled";
    private static final Logger ALL = LogManager.getLogManager().getLogger("");

    private Main() {}

    /** Runs the command line and exits with its status. */
    public static void main(String[] arguments) {
        if (System.getProperty(NAME_SERVER) == null) {
            // Without a name server in /etc/resolv.conf, Netty would send the cell's host names to a public one.
            System.setProperty(NAME_SERVER, "127.0.0.1");
        }
        if (System.getProperty(FLIGHT_RECORDER) == null) {
            // Netty would load the classes of Java Flight Recorder, which takes a while.
            System.setProperty(FLIGHT_RECORDER, "false");
        }
        // Commands report failures themselves, in one line, so turn off all log messages.
        ALL.setLevel(Level.OFF);
        Libraries.CLIENT.trust();
        FatalSignals.exitInOrder();
        PrintStream err = new PrintStream(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8);
        Console console =
                new Console(StandardInput.open(), new StandardOutput(), err, System.getenv(), Ansi.AUTO.enabled());
        System.exit(Lockctl.run(console, arguments));
    }
}
