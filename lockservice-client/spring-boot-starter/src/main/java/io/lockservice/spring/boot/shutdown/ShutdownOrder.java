package io.lockservice.spring.boot.shutdown;

import io.lockservice.LockService;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.Session;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextClosedEvent;

/**
 * Keeps the client and its locks until the application's tasks have ended. Spring would close them first, because it creates
 * them after the application's executors. It destroys a bean after those that depend on it, so the order becomes: the
 * application's beans, this one, which waits for the tasks, the client, and what the client needs.
 */
public final class ShutdownOrder implements ApplicationListener<ContextClosedEvent>, DisposableBean {
    public static final String NAME = "lockServiceShutdownOrder";

    /** Closing these takes something from a task. They are names, because the registry needs an optional library. */
    private static final Set<String> LAST = Set.of(
            "io.lockservice.client.LockServiceClient",
            "io.lockservice.client.Session",
            "io.lockservice.client.registry.NameRegistry",
            "io.lockservice.client.spring.LockServiceLockRegistry",
            "io.lockservice.client.threadlock.ThreadLocks");

    /** Its locks have sessions that the client does not list. */
    private static final String SHEDLOCK = "io.lockservice.client.shedlock.LockServiceLockProvider";

    private final ConfigurableApplicationContext context;
    private final RunningTasks tasks;
    private final List<LockServiceClient> clients = new ArrayList<>();
    private boolean hasShedLock;

    public ShutdownOrder(ConfigurableApplicationContext context, RunningTasks tasks) {
        this.context = context;
        this.tasks = tasks;
    }

    @Override
    public void onApplicationEvent(ContextClosedEvent event) {
        if (!event.getApplicationContext().equals(context)) {
            return;
        }
        ConfigurableListableBeanFactory beans = context.getBeanFactory();
        String[] names = beans.getSingletonNames();
        for (String name : names) {
            Object bean = beans.getSingleton(name);
            if (bean instanceof LockService
                    || (bean != null && LAST.contains(bean.getClass().getName()))) {
                beans.registerDependentBean(name, NAME);
            }
            if (bean instanceof LockServiceClient client) {
                clients.add(client);
            }
            hasShedLock |= bean != null && bean.getClass().getName().equals(SHEDLOCK);
        }
        Set<String> later = new HashSet<>();
        addWithDependencies(NAME, later);
        // From the youngest to the oldest, as Spring destroys them.
        for (int i = names.length - 1; i >= 0; i--) {
            if (!later.contains(names[i])) {
                beans.registerDependentBean(NAME, names[i]);
            }
        }
        tasks.closing();
    }

    /** The order must be complete before Spring goes on. */
    @Override
    public boolean supportsAsyncExecution() {
        return false;
    }

    private void addWithDependencies(String name, Set<String> all) {
        if (all.add(name)) {
            for (String needed : context.getBeanFactory().getDependenciesForBean(name)) {
                addWithDependencies(needed, all);
            }
        }
    }

    @Override
    public void destroy() {
        // An application that holds nothing stops as fast as without the starter.
        if (hasShedLock
                || clients.stream().anyMatch(client -> !client.sessions().isEmpty())) {
            tasks.await();
            if (tasks.areRunning()) {
                clients.forEach(client -> client.sessions().forEach(Session::leaveToExpire));
            }
        }
    }
}
