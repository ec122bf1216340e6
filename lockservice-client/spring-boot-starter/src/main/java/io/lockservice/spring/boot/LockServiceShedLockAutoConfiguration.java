package io.lockservice.spring.boot;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.SessionOptions;
import io.lockservice.client.shedlock.LockServiceLockProvider;
import net.javacrumbs.shedlock.core.LockProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;

/** The locks of {@code @SchedulerLock}, if the application has ShedLock. */
@AutoConfiguration(after = LockServiceAutoConfiguration.class)
@ConditionalOnClass(LockProvider.class)
@ConditionalOnClient
@ConditionalUnlessOff("lockservice.shedlock.enabled")
class LockServiceShedLockAutoConfiguration {
    @Bean
    @ConditionalOnMissingBean(LockProvider.class)
    LockServiceLockProvider lockServiceLockProvider(
            LockServiceClient client, SessionOptions session, ApplicationIdentity identity) {
        return LockServiceLockProvider.in(identity.directory() + "/shedlock", client, session.clientName());
    }
}
