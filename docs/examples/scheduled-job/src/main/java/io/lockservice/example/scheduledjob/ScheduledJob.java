package io.lockservice.example.scheduledjob;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import net.javacrumbs.shedlock.core.LockAssert;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** Every host has the same schedule, and one of them runs the job. The starter gives ShedLock its locks. */
@SpringBootApplication
@EnableScheduling
@EnableSchedulerLock(defaultLockAtMostFor = "20s")
public class ScheduledJob {
    static void main(String[] arguments) {
        SpringApplication.run(ScheduledJob.class, arguments);
        IO.println("waiting for the next run");
    }

    @Component
    static class Report {
        /**
         * The lock stays for a while after the job. Otherwise a host whose clock is a little behind would find it free, and run
         * the job a second time.
         */
        @Scheduled(cron = "*/10 * * * * *")
        @SchedulerLock(name = "report", lockAtLeastFor = "8s")
        public void write() {
            // Fails if the annotation has no effect, for example because the call did not go through Spring.
            LockAssert.assertLocked();
            IO.println("wrote the report at " + Instant.now().truncatedTo(ChronoUnit.MILLIS));
        }
    }
}
