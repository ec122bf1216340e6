package io.lockservice.server.driver;

import io.lockservice.api.Name;
import io.lockservice.api.Request;
import io.lockservice.api.event.Event;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Callbacks for clients that wait for events. A callback only says that there may be new events. Each client reads the
 * events itself, so nothing is buffered for slow clients. Watches are indexed by name. The cost of an event depends on
 * the depth of its node and the watches that cover it, not on watches elsewhere.
 *
 * <p>Threading: the replica's event loop.
 */
final class EventCallbacks {
    private final Map<Name, Set<Watch>> ofNode = new HashMap<>();
    private final Map<Name, Set<Watch>> recursive = new HashMap<>();

    private final PathLengths recursiveLengths = new PathLengths();

    private record Watch(Request.ReadEvents what, LongConsumer happened) {}

    /** Calls {@code happened} after any event that matches {@code what}, until the returned action is run. */
    Runnable add(Request.ReadEvents what, LongConsumer happened) {
        Watch watch = new Watch(what, happened);
        Map<Name, Set<Watch>> index = what.recursive() ? recursive : ofNode;
        if (what.recursive() && !index.containsKey(what.name())) {
            recursiveLengths.count(what.name().path(), 1);
        }
        index.computeIfAbsent(what.name(), _ -> new LinkedHashSet<>()).add(watch);
        return () -> {
            Set<Watch> here = index.get(what.name());
            if (here != null && here.remove(watch) && here.isEmpty()) {
                index.remove(what.name());
                if (what.recursive()) {
                    recursiveLengths.count(what.name().path(), -1);
                }
            }
        };
    }

    /** Called when these events were applied. */
    void happened(List<Event> events) {
        if (ofNode.isEmpty() && recursive.isEmpty()) {
            return;
        }
        Told told = new Told();
        boolean hadNoName = false;
        for (Event event : events) {
            if (event.name() == null) {
                // Thousands of sessions may expire together, and each such event is for the same watches.
                if (!hadNoName) {
                    recursive.values().forEach(each -> told.add(each, event));
                }
                hadNoName = true;
                continue;
            }
            Name name = new Name(event.name());
            told.add(ofNode.get(name), event);
            Name parent = name.parent();
            if (parent != null) {
                told.add(ofNode.get(parent), event);
            }
            told.add(recursive.get(name), event);
            for (String above : recursiveLengths.above(name.path())) {
                told.add(recursive.get(new Name(above)), event);
            }
        }
        told.calls.forEach(Runnable::run);
    }

    /** Runs all callbacks, because the state was replaced and any event may have happened. */
    void everything() {
        Set<Watch> all = new LinkedHashSet<>();
        ofNode.values().forEach(all::addAll);
        recursive.values().forEach(all::addAll);
        all.forEach(watch -> watch.happened().accept(0));
    }

    /** The watches that some events have matched. */
    private static final class Told {
        final List<Runnable> calls = new ArrayList<>();

        /** The watches of one name all want the same events, so hundreds of events need not each visit thousands of watches. */
        private final Set<Set<Watch>> groups = Collections.newSetFromMap(new IdentityHashMap<>());

        void add(@Nullable Set<Watch> ofOneName, Event event) {
            if (ofOneName != null
                    && !groups.contains(ofOneName)
                    && ofOneName.iterator().next().what().wants(event)) {
                groups.add(ofOneName);
                ofOneName.forEach(watch -> calls.add(() -> watch.happened().accept(event.revision())));
            }
        }
    }
}
