package io.lockservice.server.http.resource.monitoring;

import io.lockservice.api.Name;
import io.lockservice.server.registry.Listing;
import io.lockservice.server.registry.ServiceView;
import io.lockservice.server.registry.Status;
import java.util.Map;

/** Counts the instances of services for {@code /metrics}. These are no meters, because each caller sees only the services that it may read. */
public final class ServiceMetrics {

    public static final String NAME = "lockservice_service_instances";

    private final ServiceView view;
    private final String commonLabels;

    public ServiceMetrics(ServiceView view, String cell, int replica) {
        this.view = view;
        this.commonLabels = "cell=" + quoted(cell) + ",replica=" + quoted(Integer.toString(replica));
    }

    /** The services of a caller. Call this on the event loop. */
    Map<Name, Listing> read(String principal) {
        return view.mayRead(view.root(), principal) ? view.services(principal) : Map.of();
    }

    /** The services in the text format of Prometheus. Any thread. */
    String text(Map<Name, Listing> services) {
        StringBuilder text = new StringBuilder();
        text.append("# HELP " + NAME + " Instances of a service, by status\n# TYPE " + NAME + " gauge\n");
        services.forEach((name, listing) -> {
            for (Status status : Status.values()) {
                text.append(NAME).append('{').append(commonLabels);
                text.append(",service=").append(quoted(name.leaf()));
                text.append(",status=").append(quoted(status.label()));
                text.append("} ").append(listing.count(status)).append('\n');
            }
        });
        return text.toString();
    }

    /** Names have no line breaks. */
    private static String quoted(String value) {
        return '"' + value.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }
}
