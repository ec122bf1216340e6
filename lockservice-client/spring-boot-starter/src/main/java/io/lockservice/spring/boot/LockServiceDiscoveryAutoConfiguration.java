package io.lockservice.spring.boot;

import io.lockservice.client.registry.NameRegistry;
import io.lockservice.client.springcloud.LockServiceDiscoveryClient;
import io.lockservice.client.springcloud.LockServiceReactiveDiscoveryClient;
import io.lockservice.spring.boot.balancer.WeightsByDefault;
import java.util.Map;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.cloud.client.CommonsClientAutoConfiguration;
import org.springframework.cloud.client.ConditionalOnBlockingDiscoveryEnabled;
import org.springframework.cloud.client.ConditionalOnDiscoveryEnabled;
import org.springframework.cloud.client.ConditionalOnReactiveDiscoveryEnabled;
import org.springframework.cloud.client.ReactiveCommonsClientAutoConfiguration;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.composite.CompositeDiscoveryClientAutoConfiguration;
import org.springframework.cloud.client.discovery.composite.reactive.ReactiveCompositeDiscoveryClientAutoConfiguration;
import org.springframework.cloud.loadbalancer.annotation.LoadBalancerClients;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/** Finds services by name, if the application has Spring Cloud. */
@AutoConfiguration(
        after = LockServiceAutoConfiguration.class,
        before = {
            CommonsClientAutoConfiguration.class,
            ReactiveCommonsClientAutoConfiguration.class,
            CompositeDiscoveryClientAutoConfiguration.class,
            ReactiveCompositeDiscoveryClientAutoConfiguration.class
        })
@ConditionalOnClass(DiscoveryClient.class)
@ConditionalOnClient
@ConditionalOnDiscoveryEnabled
@ConditionalUnlessOff("lockservice.discovery.enabled")
class LockServiceDiscoveryAutoConfiguration {
    /**
     * Spring Cloud's load balancer keeps instances for 35 s, and so would call one long after it has drained. Every other
     * source of properties overrides this one.
     */
    @Bean
    static BeanFactoryPostProcessor lockServiceLoadBalancerDefaults(ConfigurableEnvironment environment) {
        return _ -> environment
                .getPropertySources()
                .addLast(new MapPropertySource(
                        "lockserviceDefaults", Map.of("spring.cloud.loadbalancer.cache.ttl", "1s")));
    }

    /** Makes Spring Cloud's load balancer follow the weights of the instances. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(LoadBalancerClients.class)
    @LoadBalancerClients(defaultConfiguration = WeightsByDefault.class)
    static class Weights {}

    /** For callers that may block. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnBlockingDiscoveryEnabled
    static class Blocking {
        @Bean
        @ConditionalOnMissingBean
        LockServiceDiscoveryClient lockServiceDiscoveryClient(NameRegistry names, LockServiceProperties properties) {
            return LockServiceDiscoveryClient.of(
                            names, properties.discovery().timeout().toMillis(), DiscoveryClient.DEFAULT_ORDER)
                    .withTags(properties.discovery()::tagsOf);
        }
    }

    /** For applications with WebFlux. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnReactiveDiscoveryEnabled
    static class Reactive {
        @Bean
        @ConditionalOnMissingBean
        LockServiceReactiveDiscoveryClient lockServiceReactiveDiscoveryClient(
                NameRegistry names, LockServiceProperties properties) {
            return LockServiceReactiveDiscoveryClient.of(names).withTags(properties.discovery()::tagsOf);
        }
    }
}
