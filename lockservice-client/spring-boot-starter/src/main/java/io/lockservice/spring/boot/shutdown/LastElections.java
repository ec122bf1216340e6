package io.lockservice.spring.boot.shutdown;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.election.CandidateCounts;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;

/**
 * Ends the elections and shards of the full client before Spring destroys the beans that their work uses. Like roles, they hand over only
 * after the application's tasks, which may do the leader's work.
 */
public final class LastElections implements SmartLifecycle {
    private final ConfigurableApplicationContext context;
    private final RunningTasks tasks;
    private volatile boolean isRunning;

    public LastElections(ConfigurableApplicationContext context, RunningTasks tasks) {
        this.context = context;
        this.tasks = tasks;
    }

    @Override
    public void start() {
        isRunning = true;
    }

    @Override
    public void stop() {
        isRunning = false;
        // A start could not bring them back.
        if (context.isClosed()) {
            OwnBeans.of(context, LockServiceClient.class).forEach(this::end);
        }
    }

    private void end(LockServiceClient client) {
        if (CandidateCounts.of(client).standing().get() > 0) {
            tasks.end();
            if (!tasks.areRunning()) {
                client.closeElections();
            }
        }
    }

    @Override
    public boolean isRunning() {
        return isRunning;
    }

    @Override
    public int getPhase() {
        return Integer.MIN_VALUE;
    }
}
