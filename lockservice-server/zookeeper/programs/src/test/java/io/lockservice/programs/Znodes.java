package io.lockservice.programs;

import io.lockservice.process.Waiting;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.URIParameter;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import javax.security.auth.login.Configuration;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZKUtil;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;

/** A client with which a test looks at the znodes of a program. It sees all that was written before it was opened. */
final class Znodes implements AutoCloseable {
    private static final int SESSION_TIMEOUT_MS = 30_000;

    private final ZooKeeper client;

    private Znodes(String servers, ZKClientConfig config) throws IOException {
        client = new ZooKeeper(servers, SESSION_TIMEOUT_MS, event -> {}, config);
        // Requests are answered in order, so later reads see all that came before the sync.
        client.sync("/", (status, path, context) -> {}, null);
    }

    static Znodes withoutLogin(String servers) throws IOException {
        return new Znodes(servers, withoutSasl());
    }

    /** Java has one JAAS configuration for a process, so only one such client may be open at a time. */
    static Znodes withPassword(String servers, Credentials credentials, String user)
            throws IOException, GeneralSecurityException {
        Configuration.setConfiguration(Configuration.getInstance(
                "JavaLoginConfig", new URIParameter(credentials.clientJaas(user).toUri())));
        return new Znodes(servers, new ZKClientConfig());
    }

    static Znodes withCertificate(String servers, Credentials credentials, String user) throws IOException {
        ZKClientConfig config = withoutSasl();
        config.setProperty(ZKClientConfig.SECURE_CLIENT, "true");
        config.setProperty(ZKClientConfig.ZOOKEEPER_CLIENT_CNXN_SOCKET, "org.apache.zookeeper.ClientCnxnSocketNetty");
        config.setProperty(
                "zookeeper.ssl.keyStore.location", credentials.keyStore(user).toString());
        config.setProperty(
                "zookeeper.ssl.trustStore.location", credentials.authority().toString());
        return new Znodes(servers, config);
    }

    private static ZKClientConfig withoutSasl() {
        ZKClientConfig config = new ZKClientConfig();
        config.setProperty(ZKClientConfig.ENABLE_CLIENT_SASL_KEY, "false");
        return config;
    }

    /** Waits until this server gives a client a session. */
    static void awaitService(String server) {
        Waiting.await(server + " serves").ignoreExceptions().untilAsserted(() -> {
            try (Znodes znodes = withoutLogin(server)) {
                znodes.client.exists("/", false);
            }
        });
    }

    ZooKeeper client() {
        return client;
    }

    /** A znode that does not exist is an error. */
    Stat stat(String path) throws KeeperException, InterruptedException {
        Stat stat = new Stat();
        client.getData(path, false, stat);
        return stat;
    }

    /** The ACL of each znode of a tree, with entries such as {@code world:anyone:r}. */
    Map<String, Set<String>> acls(String root) throws KeeperException, InterruptedException {
        Map<String, Set<String>> acls = new TreeMap<>();
        for (String path : ZKUtil.listSubTreeBFS(client, root)) {
            acls.put(
                    path,
                    client.getACL(path, new Stat()).stream().map(Znodes::text).collect(Collectors.toSet()));
        }
        return acls;
    }

    private static String text(ACL entry) {
        return entry.getId().getScheme() + ":" + entry.getId().getId() + ":" + ZKUtil.getPermString(entry.getPerms());
    }

    @Override
    public void close() {
        try {
            client.close();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
