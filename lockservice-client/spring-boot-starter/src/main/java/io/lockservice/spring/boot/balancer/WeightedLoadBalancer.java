package io.lockservice.spring.boot.balancer;

import io.lockservice.client.internal.log.PlainLog;
import io.lockservice.client.springcloud.LockServiceInstance;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.DefaultResponse;
import org.springframework.cloud.client.loadbalancer.EmptyResponse;
import org.springframework.cloud.client.loadbalancer.Request;
import org.springframework.cloud.client.loadbalancer.Response;
import org.springframework.cloud.loadbalancer.core.ReactorServiceInstanceLoadBalancer;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import reactor.core.publisher.Mono;

/**
 * Chooses instances in proportion to their weights, and in turn if all weights are equal. This class is thread-safe.
 *
 * <p>Spring Cloud's {@code weighted} configuration instead repeats each instance in a list, once for each unit of its weight. That list
 * is large for large weights, and has the right proportions only over a whole pass.
 */
final class WeightedLoadBalancer implements ReactorServiceInstanceLoadBalancer {
    private static final System.Logger LOG = PlainLog.of(WeightedLoadBalancer.class);

    /** The golden ratio as a fraction of 2^64. Any run of its consecutive multiples is spread evenly over the range of a long. */
    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

    private final String service;
    private final ObjectProvider<ServiceInstanceListSupplier> supplier;

    /** The count starts at a random value, so that callers that start together do not all choose the same instance. */
    private final AtomicLong calls = new AtomicLong(ThreadLocalRandom.current().nextInt());

    WeightedLoadBalancer(String service, ObjectProvider<ServiceInstanceListSupplier> supplier) {
        this.service = service;
        this.supplier = supplier;
    }

    @Override
    @SuppressWarnings("rawtypes") // The interface declares a raw type.
    public Mono<Response<ServiceInstance>> choose(Request request) {
        return supplier.getObject().get(request).next().map(instances -> {
            if (instances.isEmpty()) {
                LOG.log(
                        System.Logger.Level.WARNING,
                        "the service " + service + " has no instance that is up and has the required tags");
                return new EmptyResponse();
            }
            return new DefaultResponse(chooseFrom(instances));
        });
    }

    private ServiceInstance chooseFrom(List<ServiceInstance> instances) {
        long call = calls.getAndIncrement();
        var weights = instances.stream().mapToInt(WeightedLoadBalancer::weight).summaryStatistics();
        if (weights.getMin() == weights.getMax()) {
            return instances.get(Math.floorMod(call, instances.size()));
        }
        long point = Math.unsignedMultiplyHigh(call * GOLDEN_RATIO, weights.getSum());
        for (ServiceInstance each : instances) {
            point -= weight(each);
            if (point < 0) {
                return each;
            }
        }
        throw new AssertionError("the point is less than the sum of the weights");
    }

    /** The instances of other discovery clients have equal weights. */
    private static int weight(ServiceInstance instance) {
        return instance instanceof LockServiceInstance own ? own.instance().weight() : 1;
    }
}
