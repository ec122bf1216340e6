package io.lockservice.spring.boot;

import io.lockservice.spring.boot.methods.AnnotatedMethods;
import io.lockservice.spring.boot.methods.JobThreads;
import io.lockservice.spring.boot.shutdown.RunningTasks;
import org.springframework.aop.Advisor;
import org.springframework.aop.config.AopConfigUtils;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.ImportBeanDefinitionRegistrar;
import org.springframework.context.annotation.Role;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotationMetadata;

/** Applies {@link io.lockservice.Locked} and {@link io.lockservice.Once} with Spring's proxies, which do not need AspectJ. */
@AutoConfiguration(after = LockServiceAutoConfiguration.class)
@ConditionalUnlessOff("lockservice.enabled")
@ConditionalOnBean(ApplicationIdentity.class)
@Import(LockServiceMethodsAutoConfiguration.Proxies.class)
class LockServiceMethodsAutoConfiguration {
    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static AnnotatedMethods lockServiceAnnotatedMethods(
            ConfigurableListableBeanFactory beans, Environment environment) {
        return new AnnotatedMethods(
                beans,
                environment,
                () -> beans.getBean(ApplicationIdentity.class).locks(),
                () -> beans.getBean(ApplicationIdentity.class).directory() + "/jobs");
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static Advisor lockServiceLockedAdvisor(AnnotatedMethods methods) {
        return methods.lockedAdvisor();
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static Advisor lockServiceOnceAdvisor(AnnotatedMethods methods) {
        return methods.onceAdvisor();
    }

    @Bean
    JobThreads lockServiceJobThreads(ApplicationContext context, AnnotatedMethods methods, RunningTasks tasks) {
        return new JobThreads(context, methods, tasks.timeout());
    }

    /** Makes Spring apply the advisors, even if the application has set {@code spring.aop.auto=false}. */
    static final class Proxies implements ImportBeanDefinitionRegistrar {
        @Override
        public void registerBeanDefinitions(AnnotationMetadata metadata, BeanDefinitionRegistry registry) {
            AopConfigUtils.registerAutoProxyCreatorIfNecessary(registry);
        }
    }
}
