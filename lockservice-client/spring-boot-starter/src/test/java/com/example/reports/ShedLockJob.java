package com.example.reports;

import net.javacrumbs.shedlock.core.LockAssert;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.springframework.context.annotation.Configuration;
import org.springframework.scheduling.annotation.Scheduled;

/** A job that an application has kept from ShedLock. */
@Configuration
@EnableSchedulerLock(defaultLockAtMostFor = "1m")
public class ShedLockJob {
    @Scheduled(fixedRate = 5_000)
    @SchedulerLock(name = "cleanup", lockAtLeastFor = "4s")
    public void clean() {
        LockAssert.assertLocked();
        System.out.println("cleans under the lock of ShedLock");
    }
}
