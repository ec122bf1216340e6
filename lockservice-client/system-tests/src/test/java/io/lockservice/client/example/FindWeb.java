package io.lockservice.client.example;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.registry.Instance;
import io.lockservice.client.registry.NameRegistry;
import io.lockservice.client.registry.Registration;
import io.lockservice.client.registry.ServiceInstance;

/** The program of docs/using/full-client/services.md. */
class FindWeb {
    void main(String[] urls) {
        try (LockServiceClient client = LockServiceClient.connect(urls)) {
            NameRegistry registry = NameRegistry.of(client, "web on host-a");
            Registration web = registry.register("web", "host-a", Instance.at("10.0.0.7", 8080));
            web.registered().await();
            for (ServiceInstance each : registry.resolve("web").await().instances()) {
                IO.println(each.id() + " is at " + each.hostAndPort());
            }
        }
    }
}
