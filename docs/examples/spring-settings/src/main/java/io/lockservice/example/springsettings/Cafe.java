package io.lockservice.example.springsettings;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.context.scope.refresh.RefreshScopeRefreshedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.stereotype.Component;

/** Prints its offer whenever the settings change. Only application.properties mentions the cell. */
@SpringBootApplication
public class Cafe {
    static void main(String[] arguments) {
        SpringApplication.run(Cafe.class, arguments);
    }

    /** With {@code @RefreshScope}, a change makes a new object, so no call sees one that is half changed. */
    @Component
    @RefreshScope
    @ConfigurationProperties("offer")
    public static class Offer {
        private String drink = "water";
        private int cents;

        public void setDrink(String drink) {
            this.drink = drink;
        }

        public void setCents(int cents) {
            this.cents = cents;
        }

        public String text() {
            return drink + " for " + cents + " cents";
        }
    }

    @Component
    static class Board {
        private final Offer offer;

        Board(Offer offer) {
            this.offer = offer;
        }

        @EventListener({ApplicationReadyEvent.class, RefreshScopeRefreshedEvent.class})
        public void show() {
            IO.println("today: " + offer.text());
        }
    }
}
