package io.lockservice.client.vertx;

import io.lockservice.client.election.Candidate;
import io.lockservice.client.election.Leadership;
import io.lockservice.client.engine.Await;
import io.lockservice.client.internal.log.PlainLog;
import io.lockservice.client.observe.UserCode;
import io.vertx.core.Context;
import io.vertx.core.Deployable;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Deploys a verticle for every leadership, and undeploys it when the leadership ends. The election calls this class on its own
 * thread, which blocks here until Vert.x is done, for one leadership at a time.
 */
final class Deployments implements Candidate {
    private static final System.Logger LOG = PlainLog.of(ElectedVerticle.class);
    private static final long EXIT_CHECK_MS = 50;

    private final Context context;
    private final Function<Leadership, ? extends Deployable> verticle;
    private final DeploymentOptions options;
    private volatile Runnable onGone = () -> {};
    private volatile @Nullable Deployment current;

    /** {@code context} is the context of the verticle that represents the candidacy. */
    Deployments(Context context, Function<Leadership, ? extends Deployable> verticle, DeploymentOptions options) {
        this.context = context;
        this.verticle = verticle;
        this.options = options;
    }

    /** Sets what to do if other code undeploys the verticle during a leadership. */
    void onGone(Runnable action) {
        onGone = action;
    }

    boolean isDeployed() {
        Deployment now = current;
        return now != null && now.id.succeeded() && !now.ending;
    }

    /** Completes when no verticle is deployed here any more. */
    Future<Void> idle() {
        Deployment now = current;
        return now == null ? Future.succeededFuture() : now.over.future();
    }

    @Override
    public void elected(Leadership leadership) throws Exception {
        Deployment begun = new Deployment(leadership);
        current = begun;
        // Deploy on the candidacy's context. The new verticle is then a child of the candidacy's own verticle, which
        // Vert.x undeploys after its children.
        context.runOnContext(_ -> deploy(begun));
        // An interrupt means that the leadership has ended. revoked() then undeploys what is being deployed.
        try {
            Await.result(begun.id);
        } catch (RuntimeException e) {
            throw new IllegalStateException("the verticle of " + leadership.name() + " was not deployed", e);
        }
    }

    private void deploy(Deployment begun) {
        if (begun.id.isComplete()) {
            return;
        }
        UserCode.future(() -> context.owner()
                        .deployVerticle(() -> begun.watched(verticle.apply(begun.leadership)), begun.options()))
                .onComplete(begun.outcome::tryComplete, begun.outcome::tryFail);
    }

    /**
     * Fails a deployment that is under way. Call this on the candidacy's context when its verticle is undeployed. With assertions enabled,
     * Vert.x never reports the result of a deployment that succeeds just while it is closed.
     */
    void abandonDeployment() {
        Deployment now = current;
        if (now != null) {
            now.outcome.tryFail("the candidacy has ended");
        }
    }

    @Override
    public void revoked() {
        Deployment ending = current;
        if (ending == null) {
            return;
        }
        ending.ending = true;
        joinUninterruptibly(ending.end().toCompletionStage().toCompletableFuture(), ending);
        current = null;
        ending.over.tryComplete();
    }

    /**
     * Waits despite interrupts, because the lock must be held until the verticle has stopped. A verticle that called
     * System.exit never stops, so that ends the wait.
     */
    private static void joinUninterruptibly(CompletableFuture<?> future, Deployment ending) {
        boolean interrupted = false;
        while (!future.isDone() && !ending.isExiting()) {
            try {
                Await.isDone(future, EXIT_CHECK_MS);
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** The verticle of one leadership, with all its instances. */
    private final class Deployment {
        private final Leadership leadership;
        private final List<Watched> instances = new CopyOnWriteArrayList<>();
        private final Promise<Void> over = Promise.promise();
        private final AtomicBoolean gone = new AtomicBoolean();
        private final Promise<String> outcome = Promise.promise();
        private final Future<String> id = outcome.future();
        private volatile boolean ending;

        Deployment(Leadership leadership) {
            this.leadership = leadership;
        }

        DeploymentOptions options() {
            JsonObject given = options.getConfig();
            JsonObject config = given == null ? new JsonObject() : given.copy();
            config.put(ElectedVerticle.TOKEN, leadership.token());
            config.put(ElectedVerticle.SEQUENCER, leadership.sequencer());
            return new DeploymentOptions(options).setConfig(config);
        }

        Deployable watched(Deployable inner) {
            Watched instance = new Watched(this, inner);
            instances.add(instance);
            return instance;
        }

        boolean isExiting() {
            return instances.stream().anyMatch(Watched::isExiting);
        }

        /**
         * Called when an instance is undeployed: by the election, because another instance failed to start, or by other code.
         */
        void undeploying() {
            id.onSuccess(_ -> {
                if (!ending && gone.compareAndSet(false, true)) {
                    // Resign: a leader without its verticle would keep all other candidates from running theirs.
                    onGone.run();
                }
            });
        }

        /**
         * Undeploys the verticle, unless other code already does, and waits until all started instances have
         * stopped. Never fails.
         */
        Future<Void> end() {
            return id.transform((deployed, _) -> {
                Future<Void> asked = deployed == null
                        ? Future.succeededFuture()
                        : context.owner().undeploy(deployed);
                return asked.recover(other -> {
                            LOG.log(
                                    System.Logger.Level.DEBUG,
                                    "a verticle failed, or was undeployed by the application",
                                    other);
                            return Future.succeededFuture();
                        })
                        .compose(_ -> Future.join(instances.stream()
                                .map(each -> each.end(deployed != null))
                                .toList()))
                        .mapEmpty();
            });
        }
    }

    /**
     * One instance of a verticle. It records when the instance has stopped, because Vert.x does not report that if other code
     * undeploys it. It also stops an instance that Vert.x started but will never stop, which happens if Vert.x is closed during
     * the deployment.
     */
    private final class Watched implements Deployable {
        private final Deployment deployment;
        private final Deployable inner;
        private final Promise<Void> stopped = Promise.promise();
        private @Nullable Context startedIn;
        private @Nullable Future<?> start;
        private volatile @Nullable Thread caller;
        private boolean stopping;
        private boolean givenUp;

        Watched(Deployment deployment, Deployable inner) {
            this.deployment = deployment;
            this.inner = inner;
        }

        @Override
        public Future<?> deploy(Context here) {
            Promise<Void> begun = Promise.promise();
            synchronized (this) {
                if (givenUp) {
                    return Future.failedFuture("the leadership has ended");
                }
                startedIn = here;
                start = begun.future();
            }
            return called(() -> inner.deploy(here)).onComplete((_, failure) -> begun.complete(null, failure));
        }

        @Override
        public Future<?> undeploy(Context here) {
            deployment.undeploying();
            return stop(here);
        }

        /** Stops the instance once. A Vert.x that is closed during the deployment may undeploy it twice. */
        private Future<?> stop(Context here) {
            synchronized (this) {
                if (stopping) {
                    return stopped.future();
                }
                stopping = true;
            }
            return called(() -> inner.undeploy(here)).onComplete((_, failure) -> {
                if (failure != null) {
                    LOG.log(
                            System.Logger.Level.WARNING,
                            "a verticle of " + deployment.leadership.name() + " failed to stop",
                            failure);
                }
                stopped.tryComplete();
            });
        }

        @SuppressWarnings("unchecked")
        private Future<?> called(Callable<? extends Future<?>> code) {
            caller = Thread.currentThread();
            try {
                return UserCode.future(() -> (Future<Object>) code.call());
            } finally {
                caller = null;
            }
        }

        boolean isExiting() {
            Thread now = caller;
            return now != null && UserCode.isExiting(now);
        }

        /**
         * Completes when the instance has stopped, or if it never starts. {@code deployed} says that the deployment succeeded,
         * so that Vert.x will certainly undeploy the instance.
         */
        synchronized Future<Void> end(boolean deployed) {
            Future<?> begun = start;
            Context here = startedIn;
            givenUp = true;
            if (stopping || deployed) {
                return stopped.future();
            }
            if (begun == null || here == null) {
                return Future.succeededFuture();
            }
            return begun.transform((_, failure) -> {
                if (failure != null) {
                    return Future.succeededFuture();
                }
                here.runOnContext(_ -> stop(here));
                return stopped.future();
            });
        }
    }
}
