package io.lockservice.spring.boot;

import io.lockservice.client.testkit.LockServiceCell;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** A small application of the service {@code web}, which says who it is. */
@EnableAutoConfiguration
@RestController
class WebInstance {
    private final ApplicationContext context;

    WebInstance(ApplicationContext context) {
        this.context = context;
    }

    /** Arguments of {@code run} override these properties. */
    static SpringApplicationBuilder of(LockServiceCell cell, String id) {
        return new SpringApplicationBuilder(WebInstance.class)
                .properties(
                        "server.port=0",
                        "server.address=127.0.0.1",
                        "spring.application.name=web",
                        "spring.main.banner-mode=off",
                        "logging.level.root=warn",
                        "lockservice.instance-id=" + id,
                        "lockservice.urls=" + String.join(",", cell.urls()));
    }

    static int port(ApplicationContext context) {
        return context.getEnvironment().getRequiredProperty("local.server.port", Integer.class);
    }

    @Bean
    @LoadBalanced
    RestClient.Builder http() {
        return RestClient.builder();
    }

    @GetMapping("/who")
    String who() {
        return context.getEnvironment().getRequiredProperty("lockservice.instance-id");
    }
}
