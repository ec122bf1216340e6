package io.lockservice.server.registry;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.Name;
import java.util.List;
import org.junit.jupiter.api.Test;

final class EmptiedServicesTest {
    private long nowNanos;

    @Test
    void aServiceStaysForAnHour() {
        EmptiedServices emptied = new EmptiedServices(() -> nowNanos);
        Name web = new Name("/ls/paris/services/web");
        emptied.add(web, List.of("public"));
        nowNanos += EmptiedServices.KEPT_NANOS - 1;
        assertEquals(List.of(web), List.copyOf(emptied.all()));
        assertTrue(emptied.hasLost(web, List.of("public")));
        assertFalse(emptied.hasLost(web, List.of("public", "blue")));
        nowNanos++;
        assertFalse(emptied.hasLost(web, List.of("public")));
        assertEquals(List.of(), List.copyOf(emptied.all()));
    }
}
