package io.lockservice.sim.invariant;

import io.lockservice.api.Stat;
import io.lockservice.api.event.Event;
import io.lockservice.replica.Effect;
import io.lockservice.replica.Input;
import io.lockservice.sim.cluster.Host;
import io.lockservice.sim.cluster.Observer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** No event is older than the one before it or than its node, although the wall clocks of the leaders differ. */
final class TimesNeverGoBack implements Observer {
    private final Map<Integer, Long> latest = new HashMap<>();

    @Override
    public void started(Host host) {
        latest.remove(host.id());
    }

    @Override
    public void stepped(Host host, List<Input> inputs, List<Effect> effects) {
        for (Effect effect : effects) {
            if (effect instanceof Effect.Happened happened) {
                happened.events().forEach(event -> check(host, event));
            }
        }
    }

    private void check(Host host, Event event) {
        Stat stat = event.stat();
        long before = Math.max(latest.getOrDefault(host.id(), 0L), stat == null ? 0 : stat.modifiedAt());
        Violation.unless(event.time() >= before, TimesNeverGoBack.class, "%s comes after the time %d", event, before);
        latest.put(host.id(), event.time());
    }
}
