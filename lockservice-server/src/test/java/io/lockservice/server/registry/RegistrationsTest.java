package io.lockservice.server.registry;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.Name;
import io.lockservice.cell.StateMachine;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Looks services up by their names and by their DNS labels. */
final class RegistrationsTest {
    private static final Name ROOT = Name.root("paris").child("services");

    private final Registrations registrations = new Registrations(new StateMachine("paris", 1 << 10), instance -> true);

    private void put(String service, String id) {
        ServiceInstance instance = new ServiceInstance("10.0.0.1", 1, List.of(), Map.of(), 1);
        InstanceFiles files = InstanceFiles.NONE.with(new InstanceFiles.Registration(instance, "s", 1, 1));
        registrations.put(ROOT.child(service).child(id), files, 2);
    }

    private void remove(String service, String id) {
        registrations.put(ROOT.child(service).child(id), InstanceFiles.NONE, 3);
    }

    private List<String> labelled(String label) {
        return registrations.labelled(label).stream().map(Registered::id).toList();
    }

    @Test
    void servicesThatDifferOnlyInCaseShareADnsLabel() {
        put("Web", "1");
        put("web", "2");
        put("webs", "3");
        assertEquals(List.of("1", "2"), labelled("web"));
        assertEquals(List.of(), labelled("Web"), "labels are folded");
        remove("Web", "1");
        assertEquals(List.of("2"), labelled("web"));
        remove("web", "2");
        assertEquals(List.of(), labelled("web"));
    }

    @Test
    void theListIsTheSameUntilSomethingChanges() {
        put("web", "1");
        List<Registered> before = registrations.labelled("web");
        put("other", "1");
        assertSame(before, registrations.labelled("web"));
        put("web", "2");
        assertNotSame(before, registrations.labelled("web"));
        assertEquals(1, before.size());
    }

    @Test
    void aNameThatIsNotADnsLabelGetsAGeneratedOne() {
        // U+212A, the Kelvin sign, becomes a "k" in lower case.
        for (String name : List.of("_a", "a.b", "a b", "-a", "a-", "\u212A", "x".repeat(64))) {
            put(name, "1");
            assertFalse(DnsLabel.is(name), name);
            assertEquals(List.of(), labelled(DnsLabel.fold(name)), name);
            assertTrue(DnsLabel.is(DnsLabel.of(name)), name);
            assertEquals(List.of("1"), labelled(DnsLabel.of(name)), name);
        }
        assertTrue(DnsLabel.is("shop_web_1"), "as Docker names containers");
        assertTrue(DnsLabel.is("x".repeat(63)));
        assertTrue(DnsLabel.is("0"));
    }
}
