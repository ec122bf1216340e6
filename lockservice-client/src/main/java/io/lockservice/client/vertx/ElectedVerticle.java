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
 * A verticle that runs on only one instance of an application at a time, with or without clustered Vert.x. It runs on the instance that
 * leads the election for a node (see section 2.1 of Burrows's Chubby paper).
 *
 * <p>The verticle is deployed when this instance is elected and undeployed when the leadership ends. It is undeployed before the lock is
 * released, so the next instance deploys its verticle only after this one has stopped. If the lease is not renewed, the undeployment begins
 * one {@linkplain ElectionOptions#stopMarginMs stop margin} before the lease ends. A paused program may still stop too late, so send the
 * leadership's fencing token with everything the verticle writes. If a deployment fails, this instance gives up the leadership and tries
 * again after increasing pauses.
 *
 * <p>When the given Vert.x is closed, this instance leaves the election in an orderly way.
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
     * <p>If the client runs on the same Vert.x, call this before you close Vert.x. Otherwise the next instance has to wait until this one's
     * lease has expired.
     */
    public Future<Void> undeploy() {
        return election.shutdown().transform(down -> {
            String id = closeHookDeploymentId;
            return id == null || !vertx.deploymentIDs().contains(id)
                    ? Future.succeededFuture()
                    : vertx.undeploy(id).otherwiseEmpty();
        });
    }

    /**
     * Ends the candidacy when Vert.x is closed. The wait for the verticle to stop has no limit. The wait for the cell ends after 5 s,
     * because the cell may be unreachable or the client closed.
     */
    private Future<Void> endCandidacy(Vertx closing) {
        deployments.abandonDeployment();
        Promise<Void> ended = Promise.promise();
        long timer = closing.setTimer(
                SHUTDOWN_TIMEOUT_MS, late -> deployments.idle().onComplete(stopped -> ended.tryComplete()));
        election.shutdown().onComplete(down -> {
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
