package io.lockservice.programs;

import io.lockservice.process.Programs;
import io.lockservice.server.FreePorts;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.server.ZooKeeperServerMain;

/** One process of ZooKeeper's own server. */
final class RealZooKeeper implements Ensemble {
    private final List<Integer> ports = FreePorts.take(2);
    private final Processes server;
    private final Credentials credentials;
    private final Security security;

    RealZooKeeper(Path directory, String name, Security security) {
        this.server = new Processes(directory, name);
        this.credentials = new Credentials(directory);
        this.security = security;
    }

    @Override
    public void start() throws IOException {
        String config = """
                dataDir=./data
                clientPortAddress=127.0.0.1
                clientPort=%d
                admin.enableServer=false
                """.formatted(ports.get(0));
        List<String> options = new ArrayList<>(Processes.JVM_OPTIONS);
        if (security == Security.SASL) {
            config += "authProvider.sasl=org.apache.zookeeper.server.auth.SASLAuthenticationProvider\n";
            options.add("-Dzookeeper.fips-mode=false");
            options.add("-Djava.security.auth.login.config=" + credentials.serverJaas());
            options.add("-Dzookeeper.superUser=admin");
        } else if (security == Security.TLS) {
            config += """
                    serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory
                    secureClientPortAddress=127.0.0.1
                    secureClientPort=%d
                    ssl.keyStore.location=%s
                    ssl.trustStore.location=%s
                    # By default Kafka has only the older one.
                    ssl.enabledProtocols=TLSv1.2,TLSv1.3
                    """.formatted(ports.get(1), credentials.keyStore("replica-1"), credentials.authority());
        }
        // The rest of the class path has the version that Kafka brings along.
        String classPath = System.getProperty("reference.jars") + File.pathSeparator + Processes.CLASS_PATH;
        List<String> command = Programs.java(ZooKeeperServerMain.class, classPath, options);
        command.add(server.file(1, "zoo.cfg", config));
        server.start(1, command);
        Znodes.awaitService(plainConnectString());
    }

    @Override
    public String connectString() {
        return security == Security.TLS ? "127.0.0.1:" + ports.get(1) : plainConnectString();
    }

    @Override
    public String plainConnectString() {
        return "127.0.0.1:" + ports.get(0);
    }

    @Override
    public void close() {
        server.close();
    }
}
