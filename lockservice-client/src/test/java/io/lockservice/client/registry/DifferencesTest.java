package io.lockservice.client.registry;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.client.ClientFixture;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Copies of services follow the differences that the cell sends. Uses virtual time. */
class DifferencesTest {
    private final ClientFixture fixture = new ClientFixture();
    private final NameRegistry registry = NameRegistry.of(fixture.client(), "caller");
    private int wholeLists;

    DifferencesTest() {
        fixture.network.editReplies("/v1/services/web", reply -> wholeLists += reply.containsKey("instances") ? 1 : 0);
    }

    private void put(String... ids) {
        for (String id : ids) {
            fixture.cell.putInstance("web", id);
        }
    }

    private List<String> ids(Service service) {
        fixture.time.advanceMs(500);
        return service.instances().stream().map(ServiceInstance::id).toList();
    }

    @Test
    void onlyTheFirstAnswerHasTheWholeList() {
        put("b", "d");
        Service web = fixture.now(registry.resolve("web"));
        List<ServiceChange> told = new ArrayList<>();
        web.addListener(told::add);
        put("😀", "ﬁ", "c", "a");
        assertEquals(List.of("a", "b", "c", "d", "ﬁ", "😀"), ids(web));
        told.clear();
        put("b");
        fixture.time.advanceMs(60_000);
        assertEquals(List.of(), told, "an equal instance is no change");
        fixture.cell.drainInstance("web", "c");
        assertEquals(List.of("a", "b", "d", "ﬁ", "😀"), ids(web));
        assertEquals("c", told.get(0).removed().get(0).id());
        assertEquals(1, wholeLists);
    }

    /** No call fails, and the new cell passes the revision of the old one. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void differencesOfARebuiltCellAreNotApplied(boolean withOthers) {
        put("old");
        List<String> names = withOthers ? List.of("web", "db") : List.of("web");
        Future<Map<String, Service>> resolving = registry.resolveAll(names);
        // The first poll is in flight while the cell is replaced.
        fixture.network.latencyMs(5_000);
        Service web = Objects.requireNonNull(fixture.now(resolving).get("web"));
        fixture.time.advanceMs(100);
        fixture.network.latencyMs(1);
        fixture.cell.rebuild();
        put("a", "b", "c");
        fixture.time.advanceMs(5_000);
        assertEquals(List.of("a", "b", "c"), ids(web));
    }
}
