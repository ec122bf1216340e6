package io.lockservice.spring.boot;

import static io.lockservice.process.Waiting.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.Endpoint;
import io.lockservice.Hold;
import io.lockservice.LeaderWork;
import io.lockservice.Leads;
import io.lockservice.LockService;
import io.lockservice.client.SessionOptions;
import io.lockservice.client.service.LockServices;
import io.lockservice.client.testkit.LockServiceCell;
import io.lockservice.client.testkit.LockServiceTest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.WebApplicationType;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.cloud.loadbalancer.annotation.LoadBalancerClients;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.web.client.RestClient;

/** Which instances Spring Cloud's load balancer calls. */
@Tag("long")
@Timeout(300)
@LockServiceTest(replicas = 1)
@SuppressWarnings("NullAway.Init")
class RoutingTest {
    private LockServiceCell cell;
    private LockService registrar;

    @Leads(value = "dispatcher", tag = "leader")
    record Dispatcher(BlockingQueue<Hold> terms) implements LeaderWork<RuntimeException> {
        @Override
        public void lead(Hold hold) throws InterruptedException {
            terms.add(hold);
            hold.waitLost();
        }
    }

    @LoadBalancerClients(defaultConfiguration = OwnList.class)
    static final class WithOwnList {}

    static final class OwnList {
        @Bean
        ServiceInstanceListSupplier discoveryClientServiceInstanceListSupplier(ConfigurableApplicationContext context) {
            return ServiceInstanceListSupplier.builder()
                    .withBlockingDiscoveryClient()
                    .build(context);
        }
    }

    @BeforeEach
    void connect(LockServiceCell shared) {
        cell = shared;
        registrar = LockServices.over(
                cell.client("registrar"), SessionOptions.named("registrar").withLeaseMs(600_000));
    }

    @AfterEach
    void close() {
        registrar.close();
    }

    private void register(String service, String id, int weight, String... tags) throws InterruptedException {
        registrar.register(
                service, Endpoint.of(id, "127.0.0.1", 1).withWeight(weight).withTags(tags));
    }

    private ConfigurableApplicationContext caller(Class<?> configuration, String... properties) {
        return WebInstance.of(cell, "caller")
                .sources(configuration)
                .web(WebApplicationType.NONE)
                .properties(properties)
                .run();
    }

    private static Map<String, Long> choices(ConfigurableApplicationContext caller, String service) {
        LoadBalancerClient balancer = caller.getBean(LoadBalancerClient.class);
        return IntStream.range(0, 400)
                .mapToObj(_ -> balancer.choose(service))
                .collect(Collectors.groupingBy(ServiceInstance::getInstanceId, Collectors.counting()));
    }

    @Test
    void callsFollowTheWeightsUnlessTheApplicationConfiguresTheBalancer() throws Exception {
        for (String service : List.of("shop", "configured")) {
            register(service, "stable", 65_535);
            register(service, "canary", 3_449);
        }
        register("equal", "a", 7);
        register("equal", "b", 7);
        Map<String, Long> halves = Map.of("stable", 200L, "canary", 200L);
        try (var caller =
                caller(WebInstance.class, "spring.cloud.loadbalancer.clients.configured.configurations=default")) {
            assertThat(choices(caller, "shop").get("canary")).isBetween(17L, 23L);
            assertEquals(Map.of("a", 200L, "b", 200L), choices(caller, "equal"));
            assertEquals(halves, choices(caller, "configured"));
            assertThat(caller.getBean(LoadBalancerClient.class).choose("missing"))
                    .isNull();
        }
        try (var caller = caller(WebInstance.class, "spring.cloud.loadbalancer.configurations=default")) {
            assertEquals(halves, choices(caller, "shop"));
        }
        try (var caller = caller(WithOwnList.class)) {
            assertEquals(halves, choices(caller, "shop"));
        }
    }

    @Test
    void propertiesSelectInstancesByTag() throws Exception {
        Map<String, Set<String>> expected = Map.of(
                "plain", Set.of("prod", "prod-eu"),
                "blank", Set.of("prod", "prod-eu"),
                "two-tags", Set.of("prod-eu"),
                "replaced", Set.of("test"),
                "any", Set.of("prod", "prod-eu", "test"));
        for (String service : expected.keySet()) {
            register(service, "prod", 1, "prod");
            register(service, "prod-eu", 1, "prod", "eu");
            register(service, "test", 1, "test");
        }
        try (var caller = caller(
                WebInstance.class,
                "lockservice.discovery.tags=prod",
                "lockservice.discovery.service-tags.blank=",
                "lockservice.discovery.service-tags.two-tags=prod, eu",
                "lockservice.discovery.service-tags.replaced=test",
                "lockservice.discovery.service-tags.any=*")) {
            expected.forEach((service, ids) -> {
                assertEquals(ids, choices(caller, service).keySet(), service);
                assertThat(caller.getBean(DiscoveryClient.class).getInstances(service))
                        .hasSameSizeAs(ids);
                assertThat(caller.getBean(ReactiveDiscoveryClient.class)
                                .getInstances(service)
                                .toIterable())
                        .hasSameSizeAs(ids);
            });
        }
    }

    private ConfigurableApplicationContext candidate(String id, BlockingQueue<Hold> terms) {
        return WebInstance.of(cell, id)
                .initializers(
                        context -> context.getBeanFactory().registerSingleton("dispatcher", new Dispatcher(terms)))
                .run("--lockservice.discovery.service-tags.web=leader", "--lockservice.registration.drain-time=0s");
    }

    private static void assertCallsReach(String leader, ConfigurableApplicationContext caller) {
        until(
                "the balancer knows the leader",
                () -> Optional.ofNullable(
                                caller.getBean(LoadBalancerClient.class).choose("web"))
                        .filter(chosen -> leader.equals(chosen.getInstanceId()))
                        .isPresent());
        RestClient http = caller.getBean(RestClient.Builder.class).build();
        for (int i = 0; i < 4; i++) {
            assertEquals(leader, http.get().uri("http://web/who").retrieve().body(String.class));
        }
    }

    @Test
    void callsReachTheLeaderAndFollowAHandOver() throws Exception {
        BlockingQueue<Hold> terms = new LinkedBlockingQueue<>();
        try (var a = candidate("a", terms)) {
            Hold first = terms.take();
            try (var b = candidate("b", terms)) {
                until(
                        "both are candidates",
                        () -> registrar.candidates(first.name()).size() == 2);
                until("both are up", () -> registrar.resolve("web").size() == 2);
                assertCallsReach("a", b);
                first.stepDown();
                assertCallsReach("b", a);
            }
            assertCallsReach("a", a);
        }
    }
}
