package io.lockservice.spring.boot.config;

import java.lang.reflect.Executable;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectFactory;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.DependencyDescriptor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.BindMethod;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.context.EnvironmentAware;
import org.springframework.core.MethodParameter;
import org.springframework.core.env.PropertyResolver;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Knows which beans read which keys. */
final class SettingsBeans {
    private final ConfigurableListableBeanFactory factory;
    private final Map<String, Bean> all = new LinkedHashMap<>();

    /** A bean, with the places that have {@code @Value} and their expressions. */
    record Bean(
            String name,
            Class<?> type,
            RootBeanDefinition definition,
            @Nullable ConfigurationProperties properties,
            Map<DependencyDescriptor, String> values) {
        /** The name that the application has given it, in quotes. */
        String label() {
            return "'" + (ScopedProxyUtils.isScopedTarget(name) ? ScopedProxyUtils.getOriginalBeanName(name) : name)
                    + "'";
        }

        boolean isScoped() {
            return RefreshAutoConfiguration.REFRESH_SCOPE_NAME.equals(definition.getScope());
        }

        boolean isBoundByConstructor() {
            return definition.getAttribute(BindMethod.class.getName()) == BindMethod.VALUE_OBJECT;
        }

        boolean isBoundTo(SettingsChange change) {
            return properties != null && change.touches(properties.prefix());
        }
    }

    SettingsBeans(ConfigurableListableBeanFactory factory) {
        this.factory = factory;
        for (String name : factory.getBeanDefinitionNames()) {
            if (factory.getMergedBeanDefinition(name) instanceof RootBeanDefinition definition
                    && !definition.isAbstract()
                    // The proxy of a scoped bean. Its target has a definition of its own.
                    && definition.getDecoratedDefinition() == null) {
                Class<?> type =
                        ClassUtils.getUserClass(Objects.requireNonNullElse(factory.getType(name, false), Object.class));
                ConfigurationProperties properties =
                        factory.findAnnotationOnBean(name, ConfigurationProperties.class, false);
                try {
                    all.put(name, new Bean(name, type, definition, properties, values(type, definition)));
                } catch (IllegalStateException | LinkageError lacksLibrary) {
                    // Spring cannot create this bean either, so it is lazy and unused.
                }
            }
        }
    }

    Stream<Bean> all() {
        return all.values().stream();
    }

    /** The beans with properties or the refresh scope that have to follow a change. Each comes after those that it injects. */
    List<Bean> touchedBy(SettingsChange change) {
        return withDependencies(all.keySet()).stream()
                .filter(bean -> bean.isScoped() ? whyRebuilt(bean, change).isPresent() : bean.isBoundTo(change))
                .toList();
    }

    /** The named beans, and those that they inject, directly or not. */
    List<Bean> withDependencies(Set<String> names) {
        List<Bean> found = new ArrayList<>();
        Set<String> visited = new HashSet<>();
        names.forEach(name -> collect(name, visited, found));
        return found;
    }

    private void collect(String name, Set<String> visited, List<Bean> found) {
        Bean bean = all.getOrDefault(name, all.get(ScopedProxyUtils.getTargetBeanName(name)));
        if (bean != null && visited.add(bean.name())) {
            injectedInto(bean.name()).forEach(each -> collect(each, visited, found));
            found.add(bean);
        }
    }

    /** Spring notes the call of another {@code @Bean} method under the name of the proxy. */
    private Stream<String> injectedInto(String name) {
        return Stream.of(
                        name, ScopedProxyUtils.isScopedTarget(name) ? ScopedProxyUtils.getOriginalBeanName(name) : name)
                .flatMap(each -> Stream.of(factory.getDependenciesForBean(each)));
    }

    /** Why a bean in the refresh scope has to be created again; empty if it can stay. The manual's page on settings lists the rules. */
    Optional<String> whyRebuilt(Bean bean, SettingsChange change) {
        Set<String> keys = new TreeSet<>();
        List<String> unknown = new ArrayList<>();
        for (Bean each : withDependencies(Set.of(bean.name()))) {
            if (each.properties() != null) {
                keys.add(each.properties().prefix());
            }
            if (each.isScoped() || each.definition().isPrototype()) {
                String annotations = each.values().values()
                        + Stream.of(ReflectionUtils.getAllDeclaredMethods(each.type()))
                                .flatMap(method -> Stream.of(method.getAnnotations()))
                                .toList()
                                .toString();
                keys.addAll(SettingsChange.placeholdersIn(annotations));
                if (annotations.contains("#{")) {
                    unknown.add(each.label() + " has an expression #{...}");
                }
                if (EnvironmentAware.class.isAssignableFrom(each.type()) || hasEnvironment(each)) {
                    unknown.add(each.label() + " gets the Environment, the context or an ObjectProvider");
                }
                injectedInto(each.name())
                        .filter(this::keepsEnvironment)
                        .forEach(other -> unknown.add("'" + other + "' has the Environment or the context in a field"));
            }
        }
        // A bean that names no key is in the scope because it gets its values in another way.
        if (keys.isEmpty()) {
            unknown.add("it names no key");
        } else if (keys.remove("")) {
            unknown.add("it has an empty prefix, or a key that begins with a placeholder");
        }
        List<String> changed = keys.stream().filter(change::touches).toList();
        return changed.isEmpty()
                ? unknown.stream().findFirst().map(why -> "it may use any key, because " + why)
                : Optional.of("it uses " + changed);
    }

    /** Whether the bean is handed the environment, or something that leads to it or to unknown beans. */
    private static boolean hasEnvironment(Bean bean) {
        return Stream.concat(
                        fieldTypes(bean),
                        injectors(bean.type(), bean.definition()).flatMap(each -> Stream.of(each.getParameterTypes())))
                .anyMatch(type -> Stream.of(PropertyResolver.class, BeanFactory.class, ObjectFactory.class)
                        .anyMatch(way -> way.isAssignableFrom(type)));
    }

    /** Whether another bean could read values through this one, which may be its configuration class. */
    private boolean keepsEnvironment(String name) {
        Bean bean = all.get(name);
        return bean != null
                && fieldTypes(bean)
                        .anyMatch(type -> PropertyResolver.class.isAssignableFrom(type)
                                || BeanFactory.class.isAssignableFrom(type));
    }

    private static Stream<Class<?>> fieldTypes(Bean bean) {
        List<Class<?>> types = new ArrayList<>();
        ReflectionUtils.doWithFields(bean.type(), field -> types.add(field.getType()));
        return types.stream();
    }

    private static Map<DependencyDescriptor, String> values(Class<?> type, RootBeanDefinition definition) {
        Map<DependencyDescriptor, String> values = new LinkedHashMap<>();
        ReflectionUtils.doWithFields(type, field -> {
            Value value = field.getAnnotation(Value.class);
            if (value != null && !Modifier.isStatic(field.getModifiers())) {
                values.put(new DependencyDescriptor(field, true), value.value());
            }
        });
        injectors(type, definition)
                .flatMap(each -> Stream.of(each.getParameters()))
                .forEach(parameter -> {
                    Value value = (parameter.isAnnotationPresent(Value.class)
                                    ? parameter
                                    : parameter.getDeclaringExecutable())
                            .getAnnotation(Value.class);
                    if (value != null) {
                        values.put(
                                new DependencyDescriptor(MethodParameter.forParameter(parameter), true), value.value());
                    }
                });
        return values;
    }

    /** What Spring calls to create a bean and to inject into it. */
    private static Stream<Executable> injectors(Class<?> type, RootBeanDefinition definition) {
        return Stream.concat(
                definition.getFactoryMethodName() == null
                        ? Stream.of(type.getDeclaredConstructors())
                        : Stream.ofNullable(definition.getResolvedFactoryMethod()),
                Stream.of(ReflectionUtils.getAllDeclaredMethods(type))
                        .filter(each ->
                                each.isAnnotationPresent(Autowired.class) || each.isAnnotationPresent(Value.class)));
    }
}
