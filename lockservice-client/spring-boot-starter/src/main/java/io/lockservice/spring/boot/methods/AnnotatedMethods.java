package io.lockservice.spring.boot.methods;

import io.lockservice.LockService;
import io.lockservice.Locked;
import io.lockservice.Once;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.Advisor;
import org.springframework.aop.framework.AopInfrastructureBean;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.EmbeddedValueResolver;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.core.env.Environment;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * Checks the methods with {@link Locked} or {@link Once} when their beans are created, and provides the advisors that intercept their
 * calls. This class is thread-safe.
 */
public final class AnnotatedMethods implements BeanFactoryPostProcessor, SmartInitializingSingleton {
    /** A lock encloses a transaction, which has the lowest precedence by default, but is not acquired before Spring Security's checks. */
    private static final int LOCKED_ORDER = Ordered.LOWEST_PRECEDENCE - 1;

    /** A tick must not be recorded before its transaction commits, so only Spring's {@code ExposeInvocationInterceptor} precedes a job. */
    private static final int ONCE_ORDER = Ordered.HIGHEST_PRECEDENCE + 2;

    private final ConfigurableListableBeanFactory beans;
    private final Environment environment;
    private final Supplier<String> lockDirectory;
    private final Supplier<String> jobDirectory;
    private final Supplier<LockService> service;

    private final Map<Class<?>, List<Method>> methodsByClass = new ConcurrentHashMap<>();
    private final Map<BeanMethod, LockedMethod> locks = new ConcurrentHashMap<>();
    private final Map<BeanMethod, JobMethod> jobs = new ConcurrentHashMap<>();

    /** Describes the method and the bean that have each job name. */
    private final Map<String, String> ownersByJob = new ConcurrentHashMap<>();

    /** One annotated method of each bean that has any, by the name of the bean. */
    private final Map<String, BeanMethod> annotatedBeans = new ConcurrentHashMap<>();

    /** The directories contain the locks and jobs with relative names. They are requested only if there is such a name. */
    public AnnotatedMethods(
            ConfigurableListableBeanFactory beans,
            Environment environment,
            Supplier<String> lockDirectory,
            Supplier<String> jobDirectory) {
        this.beans = beans;
        this.environment = environment;
        this.lockDirectory = lockDirectory;
        this.jobDirectory = jobDirectory;
        this.service = SingletonSupplier.of(() -> beans.getBean(LockService.class));
    }

    public Advisor lockedAdvisor() {
        return advisor(Locked.class, LOCKED_ORDER, method -> locks.computeIfAbsent(method, this::parseLocked));
    }

    public Advisor onceAdvisor() {
        return advisor(Once.class, ONCE_ORDER, this::job);
    }

    private Advisor advisor(
            Class<? extends Annotation> annotation, int order, Function<BeanMethod, GuardedMethod> guard) {
        MethodInterceptor interceptor =
                call -> guard.apply(BeanMethod.of(Objects.requireNonNull(call.getThis()), call.getMethod()))
                        .invoke(service.get(), call);
        var advisor = new DefaultPointcutAdvisor(new AnnotationMatchingPointcut(null, annotation, true), interceptor);
        advisor.setOrder(order);
        return advisor;
    }

    /** Returns the job of a method that has {@link Once}. */
    JobMethod job(BeanMethod method) {
        return jobs.computeIfAbsent(method, this::parseJob);
    }

    /** Registers the check ahead of the other post-processors, so that it also sees the beans that are created for them. */
    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory factory) {
        factory.addBeanPostProcessor(new BeanPostProcessor() {
            @Override
            public Object postProcessBeforeInitialization(Object bean, String name) {
                if (!(bean instanceof AopInfrastructureBean)) {
                    addMethods(bean, name);
                }
                return bean;
            }
        });
    }

    /** Parses the annotations for each new instance, because a bean that a refresh creates again may have new settings. */
    private void addMethods(Object bean, String name) {
        for (Method each : methodsByClass.computeIfAbsent(BeanMethod.typeOf(bean), AnnotatedMethods::findMethods)) {
            BeanMethod method = BeanMethod.of(bean, each);
            annotatedBeans.put(name, method);
            if ((each.getModifiers() & (Modifier.PRIVATE | Modifier.FINAL | Modifier.STATIC)) != 0) {
                throw attributes(method)
                        .misuse(
                                "must not be private, final or static, because Spring could not apply its @Locked or @Once");
            }
            if (method.annotation(Locked.class) != null) {
                locks.put(method, parseLocked(method));
            }
            if (method.annotation(Once.class) != null) {
                addJob(method, name);
            }
        }
    }

    private static List<Method> findMethods(Class<?> type) {
        if (!AnnotationUtils.isCandidateClass(type, Locked.class)) {
            return List.of();
        }
        ReflectionUtils.MethodFilter isAnnotated = method -> AnnotatedElementUtils.hasAnnotation(method, Locked.class)
                || AnnotatedElementUtils.hasAnnotation(method, Once.class);
        return List.copyOf(MethodIntrospector.selectMethods(type, isAnnotated));
    }

    private void addJob(BeanMethod method, String bean) {
        JobMethod job = parseJob(method);
        String owner = "the method " + method.shortName() + " of the bean " + bean;
        String other = ownersByJob.putIfAbsent(job.name(), owner);
        if (other != null && !other.equals(owner)) {
            throw new IllegalStateException(other + " and " + owner + " are both the job " + job.name()
                    + ", so only one of them would run for each tick. Give them different names in @Once");
        }
        jobs.put(method, job);
    }

    private LockedMethod parseLocked(BeanMethod method) {
        Locked locked = Objects.requireNonNull(method.annotation(Locked.class));
        return new LockedMethod(locked, method, attributes(method), lockDirectory, beans);
    }

    private JobMethod parseJob(BeanMethod method) {
        Once once = Objects.requireNonNull(method.annotation(Once.class));
        return new JobMethod(once, method, attributes(method), jobDirectory, new EmbeddedValueResolver(beans));
    }

    private Attributes attributes(BeanMethod method) {
        return new Attributes(environment, "the method " + method.shortName());
    }

    /** Fails the startup if an annotated bean has no proxy, because its methods would run without their locks. */
    @Override
    public void afterSingletonsInstantiated() {
        annotatedBeans.forEach((name, method) -> {
            Object bean = beans.getSingleton(name);
            if (bean != null && !AopUtils.isAopProxy(bean)) {
                throw attributes(method)
                        .misuse(
                                "would run without its lock, because Spring has created the bean " + name
                                        + " too early to give it a proxy. Mark the dependency of any post-processor on that bean as @Lazy");
            }
        });
    }
}
