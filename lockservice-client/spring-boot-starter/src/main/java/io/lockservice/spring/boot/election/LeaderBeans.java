package io.lockservice.spring.boot.election;

import io.lockservice.LeaderWork;
import io.lockservice.Leads;
import io.lockservice.LockOption;
import io.lockservice.LockService;
import io.lockservice.client.internal.log.PlainLog;
import io.lockservice.client.service.ServiceParts;
import io.lockservice.spring.boot.methods.Attributes;
import io.lockservice.spring.boot.shutdown.OwnBeans;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.Ordered;

/**
 * Makes the beans with {@link Leads} candidates while the context runs. Phases alone cannot put them outside all other beans: the last
 * phase is also the default one, and executors refuse tasks before any phase stops. So this class listens to the context's events too.
 */
public final class LeaderBeans
        implements Contender,
                SmartLifecycle,
                SmartInitializingSingleton,
                ApplicationListener<ContextClosedEvent>,
                Ordered {
    private static final System.Logger LOG = PlainLog.of(LeaderBeans.class);

    private final ConfigurableApplicationContext application;
    private final Supplier<String> directory;
    private final Function<String, Optional<LockOption>> advertise;
    private final Duration timeout;

    /** By the name of the lock. */
    private final Map<String, Supplier<BeanCandidacy>> candidates = new ConcurrentHashMap<>();

    // This object's monitor guards these three.
    private List<BeanCandidacy> standing = List.of();
    private boolean isRefreshed;
    private boolean isRunning;

    /**
     * The locks of roles are in {@code directory}. A stop waits up to {@code timeout} for the work. {@code advertise} returns the option
     * that gives the application's instance a tag, or an empty result if the application does not register an instance.
     */
    public LeaderBeans(
            ConfigurableApplicationContext application,
            Supplier<String> directory,
            Function<String, Optional<LockOption>> advertise,
            Duration timeout) {
        this.application = application;
        this.directory = directory;
        this.advertise = advertise;
        this.timeout = timeout;
    }

    @Override
    public void afterSingletonsInstantiated() {
        Set<String> tags = new HashSet<>();
        for (String bean : application.getBeanNamesForType(Object.class, true, false)) {
            Leads leads = application.findAnnotationOnBean(bean, Leads.class, false);
            if (leads != null) {
                Attributes attributes = new Attributes(application.getEnvironment(), "the bean " + bean);
                List<LockOption> options = new ArrayList<>();
                attributes.maxHold(leads.maxHold()).ifPresent(options::add);
                String tag = attributes.text(leads.tag()).strip();
                if (!tag.isEmpty()) {
                    if (!tags.add(tag)) {
                        throw attributes.misuse(
                                "has the tag " + tag + " of another bean with @Leads; give each role its own tag");
                    }
                    advertise
                            .apply(tag)
                            .ifPresentOrElse(
                                    options::add,
                                    () -> LOG.log(
                                            System.Logger.Level.WARNING,
                                            "the tag of " + attributes.owner()
                                                    + " has no effect, because the starter does not register this"
                                                    + " application. Registration needs a web server, and Spring Cloud with discovery"));
                }
                add(bean, leads, attributes, options);
            }
        }
    }

    private void add(String bean, Leads leads, Attributes attributes, List<LockOption> options) {
        if (!application.isSingleton(bean) || !(application.getBean(bean) instanceof LeaderWork<?> work)) {
            throw attributes.misuse("has @Leads, so it must be a singleton that implements LeaderWork."
                    + " Move any settings that need @RefreshScope to another bean, and inject that bean");
        }
        String role = attributes.text(leads.value());
        String lock = attributes.nodeName(leads.value(), directory);
        Duration stopTimeout =
                attributes.duration("stopTimeout", leads.stopTimeout()).orElse(Duration.ZERO);
        if (application.getBeanProvider(Contender.class).stream()
                .anyMatch(each -> each.locks().contains(lock))) {
            throw attributes.misuse("would compete with its own application for " + role
                    + "; give a role to one bean with @Leads, and leave it out of lockservice.leader.roles");
        }
        LockService service = application.getBean(LockService.class);
        LeaderListeners listeners = new LeaderListeners(application);
        candidates.put(
                lock,
                () -> new BeanCandidacy(
                        service, lock, role, work, listeners, timeout, stopTimeout, options, application::isClosed));
    }

    @Override
    public Set<String> locks() {
        return Set.copyOf(candidates.keySet());
    }

    @EventListener
    synchronized void refreshed(ContextRefreshedEvent event) {
        if (event.getApplicationContext().equals(application)) {
            isRefreshed = true;
            standIfReady();
        }
    }

    @Override
    public synchronized void start() {
        isRunning = true;
        standIfReady();
    }

    private void standIfReady() {
        if (isRunning && isRefreshed && standing.isEmpty()) {
            standing = candidates.values().stream().map(Supplier::get).toList();
            standing.forEach(BeanCandidacy::begin);
        }
    }

    @Override
    public void stop() {
        List<BeanCandidacy> ending;
        synchronized (this) {
            isRunning = false;
            ending = standing;
            standing = List.of();
        }
        long startNanos = System.nanoTime();
        ending.forEach(BeanCandidacy::end);
        ending.forEach(each -> each.await(startNanos));
    }

    @Override
    public synchronized boolean isRunning() {
        return isRunning;
    }

    /** For a stop that does not close the context, and the start after it. */
    @Override
    public int getPhase() {
        return Integer.MAX_VALUE;
    }

    @Override
    public void onApplicationEvent(ContextClosedEvent event) {
        if (event.getApplicationContext().equals(application)) {
            // All elected work stops at the same time.
            List<Runnable> others = OwnBeans.closedWith(application, LockService.class).stream()
                    .map(ServiceParts::endElected)
                    .toList();
            stop();
            others.forEach(Runnable::run);
        }
    }

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public boolean supportsAsyncExecution() {
        return false;
    }
}
