package io.lockservice.spring.boot.config;

import java.lang.reflect.Executable;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.DependencyDescriptor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindingPostProcessor;
import org.springframework.boot.context.properties.bind.BindConstructorProvider;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.MethodParameter;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.stereotype.Component;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.function.SingletonSupplier;

/** The beans that depend on settings: those with {@code @ConfigurationProperties} or {@code @RefreshScope}. */
final class RefreshableBeans {
    private final ConfigurableApplicationContext context;
    private final ConfigurableListableBeanFactory factory;

    /** Found at the first change, when the types of all beans are known. */
    private final SingletonSupplier<List<Bean>> all = SingletonSupplier.of(this::find);

    private final ScopedBeanTracker created;

    RefreshableBeans(ConfigurableApplicationContext context) {
        this.context = context;
        this.created = context.getBean(ScopedBeanTracker.class);
        this.factory = context.getBeanFactory();
    }

    private record Bean(
            String name,
            Class<?> type,
            RootBeanDefinition definition,
            @Nullable ConfigurationProperties properties) {
        boolean isScoped() {
            return RefreshAutoConfiguration.REFRESH_SCOPE_NAME.equals(definition.getScope());
        }

        boolean isBoundByConstructor() {
            return definition.getFactoryMethodName() == null
                    && BindConstructorProvider.DEFAULT.getBindConstructor(Bindable.of(type), false) != null
                    && !MergedAnnotations.from(type).isPresent(Component.class);
        }
    }

    /**
     * Returns trials that throw if the environment has a value that a bean cannot take. They bind spare objects, and touch no bean.
     * A trial that fails already says nothing about a change, and is left out: its bean may need more than a spare object gets.
     */
    List<Runnable> trialsThatPass() {
        List<Runnable> trials = new ArrayList<>();
        for (Bean bean : all.obtain()) {
            ConfigurationProperties properties = bean.properties();
            if (properties != null) {
                trials.add(() -> bindSpare(bean, properties));
            }
            if (bean.isScoped()) {
                values(bean).forEach(value -> trials.add(() -> resolve(bean, value)));
            }
        }
        return trials.stream().filter(RefreshableBeans::passes).toList();
    }

    /** Creates the beans of the refresh scope now, so that a failure does not wait for a request. Lazy ones that nobody has used stay lazy. */
    void createScoped() {
        all.obtain().stream()
                .filter(bean -> bean.isScoped() && (!bean.definition().isLazyInit() || created.has(bean.name())))
                .forEach(bean -> factory.getBean(bean.name()));
    }

    /** The classes that these keys belong to, but that nothing can bind again. */
    List<Class<?>> fixedAtStart(Set<String> keys) {
        List<Class<?>> types = new ArrayList<>();
        for (Bean bean : all.obtain()) {
            ConfigurationProperties properties = bean.properties();
            if (properties != null && !bean.isScoped() && bean.isBoundByConstructor()) {
                ConfigurationPropertyName prefix = ConfigurationPropertyName.of(properties.prefix());
                if (keys.stream().anyMatch(key -> prefix.isAncestorOf(ConfigurationPropertyName.adapt(key, '.')))) {
                    types.add(bean.type());
                }
            }
        }
        return types;
    }

    private List<Bean> find() {
        List<Bean> found = new ArrayList<>();
        for (String name : factory.getBeanDefinitionNames()) {
            if (!(factory.getMergedBeanDefinition(name) instanceof RootBeanDefinition definition)
                    || definition.isAbstract()
                    // The proxy of a scoped bean. Its target has a definition of its own.
                    || definition.getDecoratedDefinition() != null) {
                continue;
            }
            Class<?> type = factory.getType(name, false);
            if (type != null) {
                ConfigurationProperties properties =
                        factory.findAnnotationOnBean(name, ConfigurationProperties.class, false);
                Bean bean = new Bean(name, ClassUtils.getUserClass(type), definition, properties);
                if (properties != null || bean.isScoped()) {
                    found.add(bean);
                }
            }
        }
        return found;
    }

    private void bindSpare(Bean bean, ConfigurationProperties properties) {
        if (bean.isBoundByConstructor()) {
            Binder.get(context.getEnvironment()).bindOrCreate(properties.prefix(), Bindable.of(bean.type()));
        } else {
            // This has the application's converters and validators.
            factory.getBean(ConfigurationPropertiesBindingPostProcessor.BEAN_NAME, BeanPostProcessor.class)
                    .postProcessBeforeInitialization(BeanUtils.instantiateClass(bean.type()), bean.name());
        }
    }

    /** The fields and parameters of a bean that have {@code @Value}. */
    private static List<DependencyDescriptor> values(Bean bean) {
        List<DependencyDescriptor> values = new ArrayList<>();
        ReflectionUtils.doWithFields(
                bean.type(),
                field -> values.add(new DependencyDescriptor(field, true)),
                field -> field.isAnnotationPresent(Value.class));
        Stream.<Executable>concat(
                        Stream.of(bean.type().getDeclaredConstructors()),
                        Stream.ofNullable(bean.definition().getResolvedFactoryMethod()))
                .flatMap(creator -> Stream.of(creator.getParameters()))
                .filter(parameter -> parameter.isAnnotationPresent(Value.class))
                .forEach(each -> values.add(new DependencyDescriptor(MethodParameter.forParameter(each), true)));
        return values;
    }

    private void resolve(Bean bean, DependencyDescriptor value) {
        try {
            factory.resolveDependency(value, bean.name());
        } catch (RuntimeException unusable) {
            Value annotation = value.getAnnotation(Value.class);
            throw new IllegalArgumentException(
                    bean.type().getName() + " cannot use " + (annotation == null ? value : annotation.value()),
                    unusable);
        }
    }

    private static boolean passes(Runnable trial) {
        try {
            trial.run();
            return true;
        } catch (RuntimeException | Error unfit) {
            return false;
        }
    }
}
