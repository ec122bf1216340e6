package io.lockservice.spring.boot;

import io.lockservice.client.registry.NameRegistry;
import io.lockservice.client.springcloud.LockServiceAutoRegistration;
import io.lockservice.client.springcloud.LockServiceServiceRegistry;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.cloud.client.ConditionalOnDiscoveryEnabled;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistration;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistrationAutoConfiguration;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistrationProperties;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;
import org.springframework.cloud.client.serviceregistry.ServiceRegistryAutoConfiguration;
import org.springframework.cloud.commons.util.InetUtils;
import org.springframework.cloud.commons.util.UtilAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/** Registers the application under its name while its web server runs, if the application has Spring Cloud. */
@AutoConfiguration(
        after = {LockServiceAutoConfiguration.class, UtilAutoConfiguration.class},
        before = {AutoServiceRegistrationAutoConfiguration.class, ServiceRegistryAutoConfiguration.class})
@ConditionalOnClass(ServiceRegistry.class)
@ConditionalOnWebApplication
@ConditionalOnClient
@ConditionalOnDiscoveryEnabled
@ConditionalUnlessOff({"lockservice.registration.enabled", "spring.cloud.service-registry.auto-registration.enabled"})
@EnableConfigurationProperties(AutoServiceRegistrationProperties.class)
class LockServiceRegistrationAutoConfiguration {
    private static final String WEB_SERVER = "org.springframework.boot.web.server.context.WebServerInitializedEvent";

    @Bean
    @ConditionalOnMissingBean
    LockServiceServiceRegistry lockServiceServiceRegistry(NameRegistry names) {
        return LockServiceServiceRegistry.of(names);
    }

    @Bean
    InstanceDescription lockServiceInstanceDescription(
            LockServiceProperties properties,
            ApplicationIdentity identity,
            Environment environment,
            InetUtils network) {
        return new InstanceDescription(properties.registration(), identity, environment, network);
    }

    @Bean
    InstanceStatus lockServiceInstanceStatus(
            ApplicationContext context, LockServiceServiceRegistry services, LockServiceProperties properties) {
        return new InstanceStatus(context, services, properties.registration());
    }

    /** Uses the web server of Spring Boot 4. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = WEB_SERVER)
    static class SpringBoot4 {
        @Bean
        @ConditionalOnMissingBean(AutoServiceRegistration.class)
        LockServiceAutoRegistration lockServiceAutoRegistration(
                ApplicationContext context,
                LockServiceServiceRegistry services,
                AutoServiceRegistrationProperties properties,
                InstanceDescription description) {
            return new LockServiceAutoRegistration(context, services, properties, description::on);
        }
    }

    /** Does not use the classes of the web server, which have other names in Spring Boot 3. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnMissingClass(WEB_SERVER)
    static class SpringBoot3 {
        @Bean
        @ConditionalOnMissingBean(AutoServiceRegistration.class)
        Boot3AutoRegistration lockServiceAutoRegistration(
                ApplicationContext context, LockServiceServiceRegistry services, InstanceDescription description) {
            return new Boot3AutoRegistration(context, services, description);
        }
    }
}
