package io.lockservice.client.vertx;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.election.ElectionOptions;
import io.lockservice.client.election.Leader;
import io.lockservice.client.election.LeaderElection;
import io.lockservice.client.election.Leadership;
import io.lockservice.client.protocol.Checked;
import io.vertx.core.Context;
import io.vertx.core.Deployable;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A verticle that runs on only one instance of an application at a time, with or without clustered Vert.x. The instances elect a leader by
 * competing for the lock of a node (see section 2.1 of Burrows's Chubby paper), and the leader runs the verticle.
 *
 * <ul>
 *   <li>When this instance is elected, it deploys the verticle. If the deployment fails, the instance gives up the leadership and tries
 *       again with increasing backoff.
 *   <li>When the leadership ends, this instance first undeploys the verticle and then releases the lock. So the next leader's verticle
 *       starts only after this one has stopped.
 *   <li>If the session's lease is not renewed, undeployment begins before the lease ends. {@link ElectionOptions#stopMarginMs} determines
 *       how long before.
 *   <li>When the verticle's Vert.x is closed, this instance leaves the election gracefully.
 * </ul>
 *
 * <p>If the process is paused, the verticle may still stop too late. So send the leadership's fencing token with everything the verticle
 * writes.
 *
 * <p>All methods are thread-safe and never block. Vert.x calls the verticle's own methods as usual.
 */
public final class ElectedVerticle {
    /** Key of the leadership's token in the verticle's configuration; the value is a number. */
    public static final String TOKEN = "lockservice.token";

    /** Key of the leadership's sequencer in the verticle's configuration; the value is a string. */
    public static final String SEQUENCER = "lockservice.sequencer";

    private static final long SHUTDOWN_TIMEOUT_MS = 5_000;

    private final Vertx vertx;
    private final LeaderElection election;
    private final Deployments deployments;
    private volatile @Nullable String closeHookDeploymentId;

    private ElectedVerticle(Vertx vertx, LeaderElection election, Deployments deployments) {
        this.vertx = vertx;
        this.election = election;
        this.deployments = deployments;
    }

    /**
     * Same as {@link #deploy(Vertx, LockServiceClient, String, Function, DeploymentOptions, ElectionOptions)}, with
     * default options.
     */
    public static Future<ElectedVerticle> deploy(
            Vertx vertx, LockServiceClient client, String name, Function<Leadership, ? extends Deployable> verticle) {
        return deploy(vertx, client, name, verticle, new DeploymentOptions(), ElectionOptions.unnamed(name));
    }

    /**
     * Makes this instance a candidate for running the verticle.
     *
     * @param name the node of the election, the same on all instances, such as {@code /ls/local/orders/dispatcher}
     * @param verticle creates the verticle. It is called on an event loop whenever this candidate is elected, once for each copy of the
     *     verticle that {@code deployment} asks for
     * @param deployment how to deploy the verticle; {@link #TOKEN} and {@link #SEQUENCER} are added to its configuration
     * @param options the options of the election. The session's lease determines how soon another instance takes over from a dead one
     * @return completes when this instance is a candidate, elected or not; fails if {@code vertx} is closed
     */
    public static Future<ElectedVerticle> deploy(
            Vertx vertx,
            LockServiceClient client,
            String name,
            Function<Leadership, ? extends Deployable> verticle,
            DeploymentOptions deployment,
            ElectionOptions options) {
        Checked.nodeName("an election", name);
        DeploymentOptions copy = new DeploymentOptions(deployment);
        CloseHookVerticle closeHook = new CloseHookVerticle(context -> {
            Deployments deployments = new Deployments(context, verticle, copy);
            LeaderElection election = LeaderElection.candidate(client, name, deployments, options);
            deployments.onGone(election::resign);
            return new ElectedVerticle(vertx, election, deployments);
        });
        return vertx.deployVerticle(closeHook).map(closeHook::onDeployed);
    }

    /**
     * Returns this instance's leadership with its token, or empty if it does not lead. While it leads, the verticle is deployed
     * or about to be.
     */
    public Optional<Leadership> leadership() {
        return election.leadership();
    }

    /** Asks the cell for the current leader, which may be this instance or another. The result is empty if there is no leader. */
    public Future<Optional<Leader>> currentLeader() {
        return election.currentLeader();
    }

    /** Whether the verticle is deployed on this instance. */
    public boolean isDeployed() {
        return deployments.isDeployed();
    }

    /**
     * Hands over to another instance. This one becomes a candidate again, behind those already waiting. Completes when the
     * verticle has stopped.
     */
    public Future<Void> resign() {
        return election.resign();
    }

    /**
     * Ends the candidacy. Completes when the verticle has stopped here and the lock is released. Further calls have no effect.
     *
     * <p>If the {@link LockServiceClient} and the verticle run on the same Vert.x, call this method before you close Vert.x. Otherwise the
     * client cannot release the lock, and the next leader has to wait for this instance's lease to expire.
     */
    public Future<Void> undeploy() {
        return election.shutdown().transform(_ -> {
            String id = closeHookDeploymentId;
            return id == null || !vertx.deploymentIDs().contains(id)
                    ? Future.succeededFuture()
                    : vertx.undeploy(id).otherwiseEmpty();
        });
    }

    /**
     * Leaves the election as part of closing Vert.x. The returned future waits for the verticle to stop, however long that takes. It waits
     * at most 5 s for the cell to confirm, because the cell may be unreachable or the client may already be closed.
     */
    private Future<Void> endCandidacy(Vertx closing) {
        deployments.abandonDeployment();
        Promise<Void> ended = Promise.promise();
        long timer =
                closing.setTimer(SHUTDOWN_TIMEOUT_MS, _ -> deployments.idle().onComplete(_ -> ended.tryComplete()));
        election.shutdown().onComplete(_ -> {
            closing.cancelTimer(timer);
            ended.tryComplete();
        });
        return ended.future();
    }

    /** A helper verticle that ends the candidacy when its Vert.x is closed. It runs no application code. */
    private static final class CloseHookVerticle implements Deployable {
        private final Function<Context, ElectedVerticle> startCandidacy;
        private volatile @Nullable ElectedVerticle electedVerticle;

        CloseHookVerticle(Function<Context, ElectedVerticle> startCandidacy) {
            this.startCandidacy = startCandidacy;
        }

        @Override
        public Future<?> deploy(Context context) {
            electedVerticle = startCandidacy.apply(context);
            return Future.succeededFuture();
        }

        @Override
        public Future<?> undeploy(Context context) {
            ElectedVerticle present = electedVerticle;
            return present == null ? Future.succeededFuture() : present.endCandidacy(context.owner());
        }

        ElectedVerticle onDeployed(String id) {
            ElectedVerticle present = electedVerticle;
            if (present == null) {
                throw new IllegalStateException("not deployed");
            }
            present.closeHookDeploymentId = id;
            return present;
        }
    }
}
