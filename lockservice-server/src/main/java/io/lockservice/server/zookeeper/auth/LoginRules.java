package io.lockservice.server.zookeeper.auth;

import io.lockservice.credentials.Watched;
import io.lockservice.server.config.CellConfig;
import io.lockservice.server.config.ConfiguredFile;
import io.lockservice.server.config.ZooKeeperLogins;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** How clients log in at one replica. Threading: any thread. */
public final class LoginRules {
    private final ZooKeeperLogins rules;
    private final @Nullable Watched<JaasFile> jaas;

    /** Reads the JAAS file, if the replica has a port that needs it. Blocks. Throws a {@code ConfigException} if it cannot be used. */
    public LoginRules(ZooKeeperLogins rules, CellConfig.Member replica) {
        ConfiguredFile file = replica.zookeeper() == 0 ? null : rules.jaasFileOf(replica.id());
        this.rules = rules;
        this.jaas = file == null ? null : file.watch(content -> new JaasFile(file.path(), content), _ -> {});
    }

    /** The files that somebody must refresh. */
    public List<Watched<?>> files() {
        return jaas == null ? List.of() : List.of(jaas);
    }

    public boolean requiresSasl() {
        return rules.requireSasl();
    }

    /** Each as {@code scheme:name}. */
    public Set<String> superusers() {
        return rules.superusers();
    }

    /** Begins a login with the present content of the JAAS file. Null if there is no such file. */
    public @Nullable SaslExchange beginSasl() {
        return jaas == null ? null : new SaslExchange(jaas.value(), rules);
    }
}
