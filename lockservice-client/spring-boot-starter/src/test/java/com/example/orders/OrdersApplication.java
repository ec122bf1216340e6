package com.example.orders;

import io.lockservice.Hold;
import io.lockservice.LeaderWork;
import io.lockservice.LeadershipEvent;
import io.lockservice.Leads;
import io.lockservice.Once;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

@SpringBootApplication
@EnableScheduling
public class OrdersApplication {
    public static void main(String[] args) {
        SpringApplication.run(OrdersApplication.class, args);
    }

    @Bean
    @LoadBalanced
    RestClient.Builder http() {
        return RestClient.builder();
    }
}

@Component
@Leads("dispatcher")
class Dispatcher implements LeaderWork<RuntimeException> {
    @Override
    public void lead(Hold hold) throws InterruptedException {
        hold.waitLost();
    }
}

@RestController
class Orders {
    private static final Logger LOG = LoggerFactory.getLogger(Orders.class);
    private final RestClient http;

    Orders(RestClient.Builder http) {
        this.http = http.build();
    }

    @Once("report")
    @Scheduled(fixedRate = 5_000)
    void report() {
        LOG.info("only this instance writes the report now");
    }

    @EventListener
    void changed(LeadershipEvent event) {
        LOG.info("this instance {}: {}, token {}", event.leads() ? "leads" : "has led", event.role(), event.token());
    }

    @GetMapping("/count")
    int count() {
        return 3;
    }

    @GetMapping("/ask")
    String ask() {
        return "another instance has "
                + http.get().uri("http://orders/count").retrieve().body(String.class);
    }
}
