package io.lockservice.spring.boot;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.SessionOptions;
import io.lockservice.client.lock.AnyName;
import io.lockservice.client.spring.LockServiceLockRegistry;
import io.lockservice.spring.boot.election.CellLeaderInitiator;
import io.lockservice.spring.boot.shutdown.RunningTasks;
import java.util.Objects;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.integration.leader.Context;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;
import org.springframework.integration.support.locks.LockRegistry;

/** Locks and leader events, if the application has Spring Integration. */
@AutoConfiguration(after = LockServiceAutoConfiguration.class)
@ConditionalOnClass(LockRegistry.class)
@ConditionalOnClient
class LockServiceIntegrationAutoConfiguration {
    private static final String LOCKS = "/locks";

    @Bean
    @ConditionalOnMissingBean(LockRegistry.class)
    @ConditionalUnlessOff("lockservice.lock-registry.enabled")
    LockServiceLockRegistry lockServiceLockRegistry(
            LockServiceClient client, SessionOptions session, ApplicationIdentity identity) {
        return LockServiceLockRegistry.in(identity.directory() + LOCKS, client, session);
    }

    /** Publishes {@code OnGrantedEvent} and {@code OnRevokedEvent}. Calls the cell as soon as the application has started. */
    @Configuration(proxyBeanMethods = false)
    @Conditional(OnRole.class)
    @ConditionalOnMissingBean(LockRegistryLeaderInitiator.class)
    static class Election {
        /**
         * The leadership is the lock that the application's registry has for the role, if that is in the cell.
         *
         * @param registries without a type argument, because the type has no parameter in Spring Boot 3
         */
        @SuppressWarnings("rawtypes")
        @Bean
        CellLeaderInitiator.Settings lockServiceLeaderSettings(
                ObjectProvider<LockRegistry> registries,
                LockServiceClient client,
                SessionOptions session,
                ApplicationIdentity identity,
                LockServiceProperties properties) {
            String role = Objects.requireNonNull(properties.leader().role());
            String node = registries.getIfUnique() instanceof LockServiceLockRegistry locks
                    ? locks.obtain(role).name()
                    : AnyName.in(identity.directory() + LOCKS, role);
            return new CellLeaderInitiator.Settings(role, node, client, session);
        }

        @Bean
        CellLeaderInitiator lockServiceLeaderInitiator(
                CellLeaderInitiator.Settings settings, ApplicationContext application, RunningTasks tasks) {
            return new CellLeaderInitiator(settings, application, tasks);
        }

        @Bean
        @ConditionalOnMissingBean
        Context lockServiceLeaderContext(CellLeaderInitiator initiator) {
            return initiator.getContext();
        }
    }

    /** The role {@code false} switches the election off, as that value does for Spring Boot's own conditions. */
    static final class OnRole extends SpringBootCondition {
        @Override
        public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata metadata) {
            String role = BlankAsUnsetHandler.value(context.getEnvironment(), "lockservice.leader.role");
            return role == null || role.equalsIgnoreCase("false")
                    ? ConditionOutcome.noMatch("lockservice.leader.role is not set")
                    : ConditionOutcome.match("lockservice.leader.role is " + role);
        }
    }
}
