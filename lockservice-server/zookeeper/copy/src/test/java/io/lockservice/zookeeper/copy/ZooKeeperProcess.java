package io.lockservice.zookeeper.copy;

import io.lockservice.process.Programs;
import io.lockservice.server.FreePorts;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.server.ZooKeeperServerMain;
import org.apache.zookeeper.server.auth.DigestAuthenticationProvider;

/** A real ZooKeeper server, alone in a process. {@link Clients#SUPERUSER} is its superuser. */
final class ZooKeeperProcess implements AutoCloseable {
    private final Process process;
    private final int port = FreePorts.take(1).get(0);

    private ZooKeeperProcess(Path directory, String classPath, String settings, String... options)
            throws IOException, NoSuchAlgorithmException {
        Files.createDirectories(directory);
        Path config = Files.writeString(
                directory.resolve("zoo.cfg"),
                "dataDir=" + directory + "\nclientPortAddress=127.0.0.1\nclientPort=" + port
                        + "\nadmin.enableServer=false\nforceSync=no\nmaxClientCnxns=0\n" + settings);
        List<String> all = new ArrayList<>(List.of(options));
        all.add("-Dzookeeper.DigestAuthenticationProvider.superDigest="
                + DigestAuthenticationProvider.generateDigest(Clients.SUPERUSER));
        List<String> command = Programs.java(ZooKeeperServerMain.class, classPath, all);
        command.add(config.toString());
        process = Programs.start(command, directory.resolve("log"));
    }

    /** The version of the client. {@code settings} are lines of its configuration, and {@code options} are for its JVM. */
    static ZooKeeperProcess current(Path directory, String settings, String... options)
            throws IOException, NoSuchAlgorithmException {
        return new ZooKeeperProcess(directory, System.getProperty("java.class.path"), settings, options);
    }

    /** Version 3.4, which the build has put into {@code target}. */
    static ZooKeeperProcess oldest(Path directory) throws IOException, NoSuchAlgorithmException {
        return new ZooKeeperProcess(
                directory,
                Path.of("target", "oldest", "zookeeper.jar")
                        + File.pathSeparator
                        + System.getProperty("java.class.path"),
                "",
                "-Dzookeeper.jmx.log4j.disable=true");
    }

    String address() {
        return "127.0.0.1:" + port;
    }

    @Override
    public void close() {
        Programs.kill(process);
    }
}
