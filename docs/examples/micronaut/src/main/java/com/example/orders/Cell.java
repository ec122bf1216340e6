package com.example.orders;

import io.lockservice.LeaderWork;
import io.lockservice.LockOption;
import io.lockservice.LockService;
import io.micronaut.context.annotation.Bean;
import io.micronaut.context.annotation.Context;
import io.micronaut.context.annotation.Factory;
import io.micronaut.runtime.Micronaut;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives the application its client, and makes it a candidate. */
@Factory
public class Cell {
    private static final Logger LOG = LoggerFactory.getLogger(Cell.class);

    static void main(String[] arguments) {
        Micronaut.run(Cell.class, arguments);
    }

    @Context
    @Bean(preDestroy = "close")
    LockService connect() {
        LockService cell = LockService.connect();
        LeaderWork<RuntimeException> work = hold -> {
            LOG.info("this instance leads: token " + hold.token());
            hold.waitLost();
            LOG.info("this instance leads no longer");
        };
        cell.async().startCandidacy("/ls/local/orders/dispatcher", work, LockOption.retryOnError());
        return cell;
    }
}
