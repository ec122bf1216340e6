package io.lockservice.client.springcloud;

import io.lockservice.client.registry.Instance;
import org.springframework.cloud.client.serviceregistry.Registration;

/** An instance that this program registers through Spring Cloud. Immutable. */
public final class LockServiceRegistration extends LockServiceInstance implements Registration {
    private LockServiceRegistration(String service, String id, Instance instance) {
        super(service, id, instance);
    }

    /**
     * Creates a registration for {@link LockServiceServiceRegistry}.
     *
     * @param service the name of the service
     * @param id the id of the instance, unique in its service; keep it the same across restarts of the program
     * @param instance the address at which others reach it, with its tags, metadata and weight
     */
    public static LockServiceRegistration of(String service, String id, Instance instance) {
        return new LockServiceRegistration(service, id, instance);
    }
}
