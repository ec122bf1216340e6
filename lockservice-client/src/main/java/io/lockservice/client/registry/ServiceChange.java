package io.lockservice.client.registry;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The difference between two states of a service. The first change a listener receives lists all instances as added.
 *
 * @param instances all instances now
 * @param added new instances
 * @param removed instances that are gone, in their last known state
 * @param updated instances whose data changed or that were registered again
 */
public record ServiceChange(
        List<ServiceInstance> instances,
        List<ServiceInstance> added,
        List<ServiceInstance> removed,
        List<ServiceInstance> updated) {

    /** Returns the difference between these two states. */
    public static ServiceChange between(List<ServiceInstance> before, List<ServiceInstance> after) {
        Map<String, ServiceInstance> left = new LinkedHashMap<>();
        before.forEach(each -> left.put(each.id(), each));
        List<ServiceInstance> added = new ArrayList<>();
        List<ServiceInstance> updated = new ArrayList<>();
        for (ServiceInstance each : after) {
            ServiceInstance was = left.remove(each.id());
            if (was == null) {
                added.add(each);
            } else if (!was.equals(each)) {
                updated.add(each);
            }
        }
        return new ServiceChange(after, List.copyOf(added), List.copyOf(left.values()), List.copyOf(updated));
    }

    boolean hasNoChanges() {
        return added.isEmpty() && removed.isEmpty() && updated.isEmpty();
    }
}
