package com.example.leaders;

import io.lockservice.Hold;
import io.lockservice.LeaderWork;
import io.lockservice.Leads;
import java.util.Optional;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

@Component
@Leads("cleaner")
public class Cleaner implements LeaderWork<RuntimeException> {
    private Optional<Hold> term = Optional.empty();

    @Override
    public void lead(Hold hold) throws InterruptedException {
        setTerm(Optional.of(hold));
        hold.waitLost();
        setTerm(Optional.empty());
    }

    // Synchronized, so that the hand-over waits for a run of clean().
    private synchronized void setTerm(Optional<Hold> next) {
        term = next;
    }

    @Scheduled(fixedDelay = 1_000)
    synchronized void clean() {
        term.filter(Hold::isHeld).ifPresent(hold -> System.out.println("cleans with token " + hold.token()));
    }
}
