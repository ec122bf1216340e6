package io.lockservice.client.springcloud;

import io.lockservice.client.registry.Service;
import java.util.List;
import java.util.function.Function;
import org.springframework.cloud.client.ServiceInstance;

/**
 * Selects the instances that a discovery client returns.
 *
 * @param tagsByService returns the tags that an instance of the named service must have
 */
record InstanceSelection(Function<String, List<String>> tagsByService) {
    static final InstanceSelection ALL = new InstanceSelection(_ -> List.of());

    List<ServiceInstance> from(Service service) {
        return service.instancesWithTags(tagsByService.apply(service.name())).stream()
                .<ServiceInstance>map(each -> new LockServiceInstance(each.service(), each.id(), each.instance()))
                .toList();
    }
}
