package io.lockservice.spring.boot;

import io.lockservice.client.lock.AnyName;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Objects;
import java.util.UUID;
import org.springframework.core.env.Environment;

/**
 * The names by which the cell knows this program.
 *
 * @param application the same for all instances of the application
 * @param instance different for each of them
 * @param directory of the application's locks
 */
record ApplicationIdentity(String application, String instance, String directory) {
    private static final int RANDOM_CHARS = 8;

    static ApplicationIdentity of(Environment environment, LockServiceProperties properties) {
        String application = application(environment);
        String instance = properties.instanceId();
        String directory = properties.directory();
        return new ApplicationIdentity(
                application,
                instance == null
                        ? instanceOn(
                                host(),
                                environment.getProperty("server.port", "").strip())
                        : instance,
                directory == null ? AnyName.in("/ls/local", application) : directory);
    }

    static String application(Environment environment) {
        return Objects.requireNonNullElse(
                BlankAsUnsetHandler.value(environment, "spring.application.name"), "application");
    }

    /** The directory of the roles, and of the locks of Spring Integration. */
    String locks() {
        return directory + "/locks";
    }

    /** What operators see. */
    String clientName() {
        return application + " on " + instance;
    }

    /** Two instances on one host cannot both have the default port. */
    private static String instanceOn(String host, String port) {
        return switch (port) {
            case "" -> host;
            case "0" -> host + ":" + UUID.randomUUID().toString().substring(0, RANDOM_CHARS);
            default -> host + ":" + port;
        };
    }

    private static String host() {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException unnamed) {
            return "localhost";
        }
    }
}
