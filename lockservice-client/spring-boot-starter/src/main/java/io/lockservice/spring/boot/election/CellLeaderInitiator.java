package io.lockservice.spring.boot.election;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.SessionOptions;
import io.lockservice.client.election.ElectionOptions;
import io.lockservice.client.election.LeaderElection;
import io.lockservice.client.internal.log.PlainLog;
import io.lockservice.spring.boot.shutdown.RunningTasks;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.event.DefaultLeaderEventPublisher;
import org.springframework.integration.leader.event.LeaderEventPublisher;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;

/**
 * A {@link LeaderElection} with the events and the type of Spring Integration's initiator, which applications inject. The
 * election of the superclass never runs: it unlocks before it tells the listeners, and miscounts its holds after an outage.
 */
public final class CellLeaderInitiator extends LockRegistryLeaderInitiator
        implements ApplicationListener<ContextClosedEvent> {
    private static final System.Logger LOG = PlainLog.of(CellLeaderInitiator.class);

    /** After whatever may do the leader's work, but before the consumers of channels, which listeners may need. */
    private static final int STOP_PHASE = Integer.MIN_VALUE / 2;

    /**
     * What is elected, and where.
     *
     * @param node its lock is the leadership
     */
    public record Settings(String role, String node, LockServiceClient client, SessionOptions session) {}

    private final Settings settings;
    private final ApplicationContext application;
    private final RunningTasks tasks;
    private final Context context = new LeaderContext();
    private final AtomicReference<@Nullable ElectionEvents> candidacy = new AtomicReference<>();
    private volatile boolean isClosing;
    private volatile LeaderEventPublisher events;
    private volatile long heartBeatMs = DEFAULT_HEART_BEAT_TIME;

    public CellLeaderInitiator(Settings settings, ApplicationContext application, RunningTasks tasks) {
        super(key -> {
            throw new IllegalStateException("the election of " + settings.role() + " uses no LockRegistry");
        });
        this.settings = settings;
        this.application = application;
        this.tasks = tasks;
        this.events = new DefaultLeaderEventPublisher(application);
    }

    @Override
    public void setLeaderEventPublisher(LeaderEventPublisher publisher) {
        events = publisher;
    }

    @Override
    public void setHeartBeatMillis(long value) {
        heartBeatMs = Math.max(1, value);
    }

    @Override
    public Context getContext() {
        return context;
    }

    @Override
    public boolean isRunning() {
        return candidacy.get() != null;
    }

    /** An instance is a candidate when all else has started, and leads until all else has stopped. One phase cannot say both. */
    @Override
    public int getPhase() {
        return isRunning() ? STOP_PHASE : super.getPhase();
    }

    @Override
    public void start() {
        ElectionEvents begun = new ElectionEvents(new Events(), tasks.timeout());
        if (candidacy.compareAndSet(null, begun)) {
            ElectionOptions options = ElectionOptions.unnamed(settings.node()).withSession(settings.session());
            begun.begin(
                    candidate -> LeaderElection.candidate(settings.client(), settings.node(), candidate, options),
                    heartBeatMs);
        }
    }

    @Override
    public void onApplicationEvent(ContextClosedEvent event) {
        ElectionEvents now = candidacy.get();
        if (now != null && event.getApplicationContext().equals(application)) {
            isClosing = true;
            now.retire();
        }
    }

    /** The application leaves the election, and runs on. So its tasks are not waited for. */
    @Override
    public void stop() {
        leave(() -> {});
    }

    /** The context stops. */
    @Override
    public void stop(Runnable stopped) {
        leave(context.isLeader() ? tasks::end : () -> {});
        stopped.run();
    }

    private void leave(Runnable endTasks) {
        ElectionEvents ending = candidacy.get();
        if (ending == null) {
            return;
        }
        try {
            ending.retire();
            endTasks.run();
            ending.stepDown(isClosing);
            // A listener may be a task itself, or only tell tasks to stop.
            endTasks.run();
        } finally {
            candidacy.compareAndSet(ending, null);
            ending.close();
        }
    }

    /** A listener that fails does not end the leadership, as with the superclass. */
    private final class Events implements ElectionEvents.Listeners {
        @Override
        public void granted() {
            LOG.log(System.Logger.Level.INFO, settings.session().clientName() + " leads as " + settings.role());
            try {
                events.publishOnGranted(CellLeaderInitiator.this, context, settings.role());
            } catch (RuntimeException e) {
                boolean isInterrupt = e.getCause() instanceof InterruptedException;
                LOG.log(
                        isInterrupt ? System.Logger.Level.DEBUG : System.Logger.Level.WARNING,
                        "a listener of OnGrantedEvent failed",
                        e);
            }
        }

        @Override
        public void revoked() {
            LOG.log(
                    System.Logger.Level.INFO,
                    settings.session().clientName() + " leads no longer as " + settings.role());
            events.publishOnRevoked(CellLeaderInitiator.this, context, settings.role());
        }

        @Override
        public void following() {
            if (isPublishFailedEvents()) {
                events.publishOnFailedToAcquire(CellLeaderInitiator.this, context, settings.role());
            }
        }
    }

    private final class LeaderContext implements Context {
        @Override
        public boolean isLeader() {
            ElectionEvents now = candidacy.get();
            return now != null && now.isLeader();
        }

        @Override
        public void yield() {
            ElectionEvents now = candidacy.get();
            if (now != null) {
                now.resign();
            }
        }

        @Override
        public String getRole() {
            return settings.role();
        }

        @Override
        public String toString() {
            return settings.session().clientName()
                    + (isLeader() ? " leads as " : " does not lead as ")
                    + settings.role();
        }
    }
}
