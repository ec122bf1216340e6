package com.example.reports;

import io.lockservice.JobRun;
import io.lockservice.Once;
import java.time.Instant;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

@Component
public class Reports {
    @Once("report")
    @Scheduled(cron = "${report.cron:0 0 6 * * MON-FRI}", zone = "Europe/Berlin")
    public void write() {
        JobRun run = JobRun.current();
        System.out.println("the report of " + Instant.ofEpochSecond(run.tick()));
    }
}
