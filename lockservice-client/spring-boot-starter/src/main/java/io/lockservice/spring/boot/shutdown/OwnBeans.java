package io.lockservice.spring.boot.shutdown;

import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ConfigurableApplicationContext;

/** Finds the singletons that end with a context. It creates none, and leaves out those of a parent. */
public final class OwnBeans {
    private OwnBeans() {}

    public static <T> List<T> of(ConfigurableApplicationContext context, Class<T> type) {
        return of(context.getBeanFactory(), type, _ -> true);
    }

    /** Only those that the context closes. Any other may be shared with further contexts. */
    public static <T> List<T> closedWith(ConfigurableApplicationContext context, Class<T> type) {
        ConfigurableListableBeanFactory beans = context.getBeanFactory();
        return of(
                beans,
                type,
                name -> beans.containsBeanDefinition(name)
                        && !"".equals(beans.getBeanDefinition(name).getDestroyMethodName()));
    }

    private static <T> List<T> of(ConfigurableListableBeanFactory beans, Class<T> type, Predicate<String> names) {
        return Stream.of(beans.getSingletonNames())
                .filter(names)
                .map(beans::getSingleton)
                .filter(type::isInstance)
                .map(type::cast)
                .toList();
    }
}
