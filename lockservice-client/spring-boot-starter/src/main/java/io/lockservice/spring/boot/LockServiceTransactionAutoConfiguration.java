package io.lockservice.spring.boot;

import io.lockservice.LockService;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.internal.lock.ThreadTransactions;
import io.lockservice.client.service.ServiceParts;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Keeps each lock until the transaction in which it was acquired has completed, if the application has Spring's transactions. */
@AutoConfiguration(after = LockServiceAutoConfiguration.class)
@ConditionalOnClass(TransactionSynchronizationManager.class)
@ConditionalOnClient
class LockServiceTransactionAutoConfiguration {
    /** A post-processor, so that it also covers the application's own beans before any other bean can use them. */
    @Bean
    static BeanPostProcessor lockServiceTransactions() {
        return new BeanPostProcessor() {
            @Override
            public Object postProcessBeforeInitialization(Object bean, String name) {
                if (bean instanceof LockServiceClient client && !ServiceParts.isMock(client)) {
                    join(client);
                }
                if (bean instanceof LockService service) {
                    ServiceParts.of(service).ifPresent(parts -> join(parts.client()));
                }
                if (bean instanceof AbstractPlatformTransactionManager manager) {
                    CommitCheck.addTo(manager);
                }
                return bean;
            }
        };
    }

    private static void join(LockServiceClient client) {
        ThreadTransactions.of(client).setSource(TransactionLocks::current);
    }
}
