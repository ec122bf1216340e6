package io.lockservice.client.registry;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.client.ClientFixture;
import io.lockservice.client.fake.FakeServices;
import io.lockservice.client.fake.FakeServices.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Copies of services follow the differences that the cell sends. Uses virtual time. */
class DifferencesTest {
    private final ClientFixture fixture = new ClientFixture();
    private final FakeServices cell = fixture.cell.services();
    private final NameRegistry registry = NameRegistry.of(fixture.client(), "caller");

    private void put(String... ids) {
        for (String id : ids) {
            cell.put("web", id);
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
        cell.drain("web", "c");
        assertEquals(List.of("a", "b", "d", "ﬁ", "😀"), ids(web));
        assertEquals("c", told.get(0).removed().get(0).id());
        assertEquals(1, cell.wholeLists());
    }

    /** No call fails, and the new cell passes the revision of the old one. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void differencesOfARebuiltCellAreNotApplied(boolean withOthers) {
        put("old");
        List<String> names = withOthers ? List.of("web", "db") : List.of("web");
        Service web =
                Objects.requireNonNull(fixture.now(registry.resolveAll(names)).get("web"));
        cell.startAnew();
        put("a", "b", "c");
        assertEquals(List.of("a", "b", "c"), ids(web));
    }

    @Test
    void anOlderCellSendsWholeListsUntilItIsUpgraded() {
        cell.version(Version.OLDER);
        put("a");
        Service web = fixture.now(registry.resolve("web"));
        put("b");
        assertEquals(List.of("a", "b"), ids(web));
        fixture.time.advanceMs(100_000);
        assertTrue(web.ageMs() <= 20_100);
        cell.version(Version.CURRENT);
        fixture.time.advanceMs(60_000);
        int before = cell.wholeLists();
        cell.delete("web", "a");
        assertEquals(List.of("b"), ids(web));
        assertEquals(before, cell.wholeLists());
    }
}
