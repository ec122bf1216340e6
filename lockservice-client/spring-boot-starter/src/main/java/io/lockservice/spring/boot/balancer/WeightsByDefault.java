package io.lockservice.spring.boot.balancer;

import java.lang.reflect.Method;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.cloud.loadbalancer.annotation.LoadBalancerClientConfiguration;
import org.springframework.cloud.loadbalancer.core.RoundRobinLoadBalancer;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Replaces Spring Cloud's default load balancer in the child context of each service, unless the application has configured how that
 * service is balanced. A conditional bean could not do this, because Spring Cloud loads default configurations in an undefined order.
 */
public final class WeightsByDefault implements BeanPostProcessor {
    private static final String PREFIX = "spring.cloud.loadbalancer.";

    private final ConfigurableApplicationContext context;

    public WeightsByDefault(ConfigurableApplicationContext context) {
        this.context = context;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof RoundRobinLoadBalancer && isDefaultBean(name)) {
            String service = context.getEnvironment().getRequiredProperty(LoadBalancerClientFactory.PROPERTY_NAME);
            if (hasDefaultInstanceList(service)) {
                return new WeightedLoadBalancer(service, context.getBeanProvider(ServiceInstanceListSupplier.class));
            }
        }
        return bean;
    }

    private boolean hasDefaultInstanceList(String service) {
        return !context.getEnvironment().containsProperty(PREFIX + "configurations")
                && !context.getEnvironment().containsProperty(PREFIX + "clients." + service + ".configurations")
                && Stream.of(context.getBeanNamesForType(ServiceInstanceListSupplier.class, true, false))
                        .allMatch(this::isDefaultBean);
    }

    private boolean isDefaultBean(String name) {
        Method factory = context.containsBeanDefinition(name)
                        && context.getBeanFactory().getMergedBeanDefinition(name)
                                instanceof RootBeanDefinition definition
                ? definition.getResolvedFactoryMethod()
                : null;
        return factory != null && factory.getDeclaringClass().getNestHost() == LoadBalancerClientConfiguration.class;
    }
}
