package io.lockservice.spring.boot;

import io.lockservice.client.Session;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/**
 * Closes the sessions of a bean with {@code @RefreshScope} when its successor gets one. Spring never destroys the prototypes that a
 * bean injects, so each refresh would leave a session with its locks.
 */
final class RefreshedSessions implements BeanPostProcessor {
    private static final String SESSION = "lockServiceSession";

    private final ConfigurableListableBeanFactory beans;

    /** By the name of their bean: the sessions of one that is being created, and of one that is complete. */
    private final Map<String, List<Session>> injected = new ConcurrentHashMap<>();

    private final Map<String, List<Session>> owned = new ConcurrentHashMap<>();

    RefreshedSessions(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (name.equals(SESSION) && bean instanceof Session session) {
            // Spring does not say who asks. If one bean's creation has led to another's, the session may be the
            // other's, and stays.
            List<String> creating = Stream.of(beans.getBeanDefinitionNames())
                    .filter(each -> !each.equals(SESSION) && beans.isCurrentlyInCreation(each))
                    .toList();
            if (creating.size() == 1
                    && "refresh"
                            .equals(beans.getBeanDefinition(creating.getFirst()).getScope())) {
                Optional.ofNullable(owned.remove(creating.getFirst()))
                        .ifPresent(former -> former.forEach(Session::close));
                injected.computeIfAbsent(creating.getFirst(), _ -> new CopyOnWriteArrayList<>())
                        .add(session);
            }
        } else {
            Optional.ofNullable(injected.remove(name)).ifPresent(sessions -> owned.put(name, sessions));
        }
        return bean;
    }
}
