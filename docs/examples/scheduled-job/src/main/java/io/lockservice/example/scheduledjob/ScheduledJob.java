package io.lockservice.example.scheduledjob;

import io.lockservice.JobRun;
import io.lockservice.Once;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** Every host has the same schedule, and one of them completes each tick. */
@SpringBootApplication
@EnableScheduling
public class ScheduledJob {
    static void main(String[] arguments) {
        SpringApplication.run(ScheduledJob.class, arguments);
        IO.println("waiting for the next tick");
    }

    @Once("report")
    @Scheduled(cron = "*/5 * * * * *")
    void writeReport() {
        IO.println("wrote the report of tick " + JobRun.current().tick());
    }
}
