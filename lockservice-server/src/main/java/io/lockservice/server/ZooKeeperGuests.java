package io.lockservice.server;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.ProblemException;
import io.lockservice.api.Reply;
import io.lockservice.server.http.HttpApi;
import io.lockservice.server.security.Audit;
import io.lockservice.server.security.Audited;
import io.lockservice.server.security.Callers;
import io.lockservice.server.security.Identity;
import io.lockservice.server.zookeeper.Guest;
import io.lockservice.server.zookeeper.ZooKeeperPort;
import io.lockservice.share.FairLimiter;
import io.lockservice.share.Tenant;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.function.Consumer;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** Gives the clients of the ZooKeeper port the identities, quotas and audit log of the HTTP port. Threading: the replica's event loop. */
final class ZooKeeperGuests implements Guest.Door {
    private static final Logger LOG = System.getLogger(ZooKeeperPort.class.getName());

    /** Connections without a proof are one tenant, so that they leave places for the HTTP port. */
    private static final Tenant WITHOUT_PROOF = new Tenant(Tenant.Kind.CONNECTION, "ZooKeeper clients");

    private static final String ACTION = "zookeeper";
    private static final long LOG_EVERY_NANOS = 10_000_000_000L;

    private final Callers callers;
    private final Audit audit;
    private final HttpApi.Limits limits;
    private long loggedNanos = System.nanoTime() - LOG_EVERY_NANOS;

    ZooKeeperGuests(Callers callers, Audit audit, HttpApi.Limits limits) {
        this.callers = callers;
        this.audit = audit;
        this.limits = limits;
    }

    /** The protocol opens the session before a client can send a secret, so only a certificate can say whose the session is. */
    @Override
    public Guest admit(@Nullable SSLSession tls, String address) {
        Identity identity;
        try {
            identity = callers.identifyOnce(tls);
        } catch (ProblemException refused) {
            audit.record(
                    Identity.NOBODY,
                    address,
                    new Audited(ACTION, "connect"),
                    refused.problem().code().label(),
                    null);
            throw new ProblemException(
                    ProblemCode.UNAUTHENTICATED,
                    "it has no valid client certificate, which is the only proof on this port; see docs/using/zookeeper.md");
        }
        FairLimiter.Part place = limits.connections().part(Tenant.of(identity.inCell(), WITHOUT_PROOF));
        if (!place.take(1)) {
            throw new ProblemException(
                    ProblemCode.OVERLOADED,
                    "it has had its share of the connections; raise http.maxConnections, or give the replica more heap");
        }
        if (limits.withoutProof().counts(identity)) {
            limits.withoutProof().count(address.substring(0, address.lastIndexOf(':')), "a ZooKeeper client");
        }
        return new Admitted(identity, address, place);
    }

    private final class Admitted implements Guest {
        private final Identity identity;
        private final String address;
        private final FairLimiter.Part place;
        private final Tenant tenant;

        Admitted(Identity identity, String address, FairLimiter.Part place) {
            this.identity = identity;
            this.address = address;
            this.place = place;
            tenant = Tenant.of(identity.inCell(), new Tenant(Tenant.Kind.CONNECTION, address));
        }

        @Override
        public String principal() {
            return identity.inCell();
        }

        @Override
        public Tenant tenant() {
            return tenant;
        }

        @Override
        public boolean isProven() {
            return identity.proof() == Identity.Proof.NONE || callers.accept(identity, System.currentTimeMillis());
        }

        @Override
        public boolean count(int requests) {
            try {
                limits.quotas().request(identity.principal(), tenant, requests);
                return true;
            } catch (ProblemException tooMany) {
                return false;
            }
        }

        @Override
        public Runnable watch() {
            return limits.quotas().watch(tenant, () -> () -> {});
        }

        @Override
        public Consumer<@Nullable Reply> announce(ClientCall call) {
            return Audited.canConcern(call.request())
                    ? audit.expect(new Audit.Author(identity, address, "", null), call)::ended
                    : reply -> {};
        }

        @Override
        public void refused(Problem problem, String target) {
            limits.quotas().refused(problem);
            if (problem.code() == ProblemCode.PERMISSION_DENIED) {
                audit.record(
                        identity,
                        address,
                        new Audited(ACTION, target),
                        problem.code().label(),
                        null);
            } else if (problem.code().isBeforeLog() && System.nanoTime() - loggedNanos >= LOG_EVERY_NANOS) {
                // The client gets only a number.
                loggedNanos = System.nanoTime();
                LOG.log(
                        Level.WARNING,
                        "refused a request of the ZooKeeper client {0} for {1}: {2}",
                        address,
                        target,
                        problem.detail());
            }
        }

        @Override
        public void leave() {
            place.giveAll();
        }
    }
}
