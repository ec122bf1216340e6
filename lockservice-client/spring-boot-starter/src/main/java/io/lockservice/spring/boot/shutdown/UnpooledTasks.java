package io.lockservice.spring.boot.shutdown;

import io.lockservice.client.internal.log.PlainLog;
import io.lockservice.client.observe.UserCode;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.Consumer;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.Advisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.core.task.TaskDecorator;
import org.springframework.core.task.support.TaskExecutorAdapter;
import org.springframework.scheduling.annotation.AsyncAnnotationAdvisor;
import org.springframework.scheduling.concurrent.ConcurrentTaskExecutor;

/**
 * Notes the tasks that no pool shows: those of executors with a thread for each task, such as virtual threads, and methods with
 * {@code @Async}, whose executor may be no bean. Thread-safe.
 */
public final class UnpooledTasks implements BeanPostProcessor {
    private static final String DECORATOR = "taskDecorator";
    private static final String ADAPTED = "concurrentExecutor";

    /** The threads that are in a task, each with the name of its bean. */
    private final Map<Thread, String> threads = new ConcurrentHashMap<>();

    /** The pools behind adapters. Their tasks stay as they are, because a pool may order them by their class. */
    private final Map<String, ThreadPoolExecutor> pools = new ConcurrentHashMap<>();

    /** The beans with a task that runs. A task that stops the application does not count: it cannot end before the stop. */
    Set<String> busy() {
        Set<String> busy = new TreeSet<>();
        threads.forEach((thread, name) -> {
            if (!thread.equals(Thread.currentThread()) && !UserCode.isExiting(thread)) {
                busy.add(name);
            }
        });
        pools.forEach((name, pool) -> {
            if (pool.getActiveCount() > 0 || !pool.getQueue().isEmpty()) {
                busy.add(name);
            }
        });
        return busy;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof Advised proxy) {
            watchAsyncMethods(name, proxy);
        } else if (bean instanceof SimpleAsyncTaskExecutor executor) {
            watch(name, executor, executor::setTaskDecorator);
        } else if (bean instanceof TaskExecutorAdapter executor) {
            watch(name, executor, executor::setTaskDecorator);
        } else if (bean instanceof ConcurrentTaskExecutor executor) {
            watch(name, executor, executor::setTaskDecorator);
        }
        return bean;
    }

    /** An advice that follows the one of {@code @Async} runs on the executor. */
    private void watchAsyncMethods(String name, Advised proxy) {
        Advisor[] advisors = proxy.getAdvisors();
        for (int i = 0; i < advisors.length && !proxy.isFrozen(); i++) {
            if (advisors[i] instanceof AsyncAnnotationAdvisor async) {
                MethodInterceptor noting = call -> {
                    boolean isOutermost = enter(name);
                    try {
                        return call.proceed();
                    } finally {
                        leave(isOutermost);
                    }
                };
                proxy.addAdvisor(i + 1, new DefaultPointcutAdvisor(async.getPointcut(), noting));
                return;
            }
        }
    }

    /** These executors have no getter for the decorator that the application may have given them. */
    private void watch(String name, Executor executor, Consumer<TaskDecorator> setter) {
        DirectFieldAccessor fields = new DirectFieldAccessor(executor);
        if (fields.isReadableProperty(ADAPTED)
                && fields.getPropertyValue(ADAPTED) instanceof ThreadPoolExecutor pool
                && !(pool instanceof ScheduledExecutorService)) {
            pools.put(name, pool);
        } else if (fields.isReadableProperty(DECORATOR)) {
            TaskDecorator own = (TaskDecorator) fields.getPropertyValue(DECORATOR);
            setter.accept(task -> noted(name, own == null ? task : own.decorate(task)));
        } else {
            PlainLog.of(UnpooledTasks.class)
                    .log(
                            System.Logger.Level.WARNING,
                            "a stop will not wait for the tasks of " + name + ", because it has no field " + DECORATOR
                                    + "; use a version of Spring Boot that the starter's manual names");
        }
    }

    private Runnable noted(String name, Runnable task) {
        return () -> {
            boolean isOutermost = enter(name);
            try {
                task.run();
            } finally {
                leave(isOutermost);
            }
        };
    }

    private boolean enter(String name) {
        return threads.putIfAbsent(Thread.currentThread(), name) == null;
    }

    private void leave(boolean isOutermost) {
        if (isOutermost) {
            threads.remove(Thread.currentThread());
        }
    }
}
