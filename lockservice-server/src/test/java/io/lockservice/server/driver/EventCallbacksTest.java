package io.lockservice.server.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.api.Name;
import io.lockservice.api.Request;
import io.lockservice.api.event.Event;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class EventCallbacksTest {
    private static final Name ROOT = Name.root("test");

    private final EventCallbacks watches = new EventCallbacks();
    private final List<String> told = new ArrayList<>();

    private void watch(String label, Name name, boolean recursive) {
        watches.add(new Request.ReadEvents(name, recursive, null, 1), first -> told.add(label + " " + first));
    }

    private static Event event(long revision, @Nullable String name) {
        return new Event(
                revision,
                1,
                name == null ? Event.Type.SESSION_EXPIRED : Event.Type.NODE_CREATED,
                name,
                null,
                null,
                0,
                null,
                0,
                null,
                null);
    }

    @Test
    void eachWatchIsToldOnceOfTheFirstEventThatItWants() {
        watch("all", ROOT, true);
        watch("tree", ROOT.child("a"), true);
        watch("node", ROOT.child("a"), false);
        watch("twin", ROOT.child("a"), false);
        watch("other", ROOT.child("b"), true);

        watches.happened(
                List.of(event(1, null), event(2, "/ls/test/a/b/c"), event(3, "/ls/test/a/b"), event(4, "/ls/test/a")));

        assertEquals(List.of("all 1", "tree 2", "node 3", "twin 3"), told);
    }
}
