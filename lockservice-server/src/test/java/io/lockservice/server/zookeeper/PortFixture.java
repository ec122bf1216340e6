package io.lockservice.server.zookeeper;

import io.lockservice.server.ScriptedReplica;
import io.lockservice.server.admission.Admission;
import io.lockservice.server.admission.Caller;
import io.lockservice.server.config.CellConfig;
import io.lockservice.server.config.ZooKeeperLogins;
import io.lockservice.server.driver.LoopThrottler;
import io.lockservice.server.security.Authenticator;
import io.lockservice.server.security.Identity;
import io.lockservice.server.zookeeper.ZooKeeperPort.PortContext;
import io.lockservice.server.zookeeper.auth.LoginRules;
import io.lockservice.settings.Settings;
import io.vertx.core.Vertx;

/** What the parts of a connection need, around a scripted replica. */
final class PortFixture {
    private PortFixture() {}

    static Admission admission(ScriptedReplica replica) {
        return new Admission(
                replica,
                Authenticator.EVERYBODY,
                (who, from, what, outcome, trace) -> {},
                Settings.DEFAULT,
                quota -> {},
                System::nanoTime);
    }

    static LoginRules logins() {
        return new LoginRules(ZooKeeperLogins.DEFAULT, new CellConfig.Member(1, "localhost", 1, 2));
    }

    static Caller caller(ScriptedReplica replica, String address) {
        return admission(replica).connect(address, address).as(Identity.EVERYBODY);
    }

    static PortContext port(Vertx vertx, ScriptedReplica replica) {
        ServerStats stats = new ServerStats();
        Znodes znodes = new Znodes("paris");
        WatchManager watches = new WatchManager(stats);
        Notifier notifier = new Notifier(vertx, replica, znodes, watches, mistake -> {}, () -> {});
        LoopThrottler turns = new LoopThrottler(1, 1, LoopThrottler::afterSockets, System::nanoTime);
        PortLog log = new PortLog(stats, System::nanoTime, (level, line) -> {});
        return new PortContext(
                vertx,
                replica,
                znodes,
                watches,
                notifier,
                turns,
                8 << 20,
                1 << 20,
                1,
                stats,
                logins(),
                log,
                Settings.DEFAULT);
    }
}
