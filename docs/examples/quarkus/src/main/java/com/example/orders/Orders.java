package com.example.orders;

import io.lockservice.Hold;
import io.lockservice.LockService;
import io.lockservice.WriteOption;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import org.eclipse.microprofile.rest.client.inject.RegisterRestClient;
import org.eclipse.microprofile.rest.client.inject.RestClient;

@Path("/")
public class Orders {
    private static final String COUNT = "/ls/local/orders/count";

    /** Stork finds the instances of the service {@code orders} in the cell. */
    @RegisterRestClient(baseUri = "stork://orders")
    public interface Others {
        @POST
        @Path("number")
        String number();
    }

    @Inject
    LockService cell;

    @RestClient
    Others others;

    /** Quarkus runs this on a worker thread, which may block. */
    @POST
    @Path("number")
    public String number() throws InterruptedException {
        try (Hold hold = cell.lock("/ls/local/orders/numbers")) {
            int next =
                    cell.read(COUNT).map(file -> Integer.parseInt(file.text())).orElse(0) + 1;
            cell.write(COUNT, Integer.toString(next), WriteOption.fencedBy(hold));
            return Integer.toString(next);
        }
    }

    @GET
    @Path("ask")
    public String ask() {
        return "another instance has " + others.number();
    }
}
