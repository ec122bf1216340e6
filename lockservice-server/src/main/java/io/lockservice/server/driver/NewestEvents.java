package io.lockservice.server.driver;

import io.lockservice.api.event.Event;
import io.lockservice.api.event.EventPosition;
import io.lockservice.replica.Effect;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The events of the replica's last step. With long names or ACLs they can exceed the share of the event log, which then drops some before
 * anybody could read them.
 *
 * <p>Threading: the replica's event loop.
 */
final class NewestEvents {
    private static final long BEFORE_FIRST_STEP = Long.MAX_VALUE;

    private List<Event> events = List.of();

    /** No other event has a later revision. */
    private long othersEnd = BEFORE_FIRST_STEP;

    /** Takes the effects of a step, after which the state has {@code revision}. */
    void stepped(List<Effect> effects, long revision) {
        if (othersEnd == BEFORE_FIRST_STEP) {
            othersEnd = revision;
        } else if (!events.isEmpty()) {
            othersEnd = Math.max(othersEnd, events.getLast().revision());
        }
        events = List.of();
        for (Effect effect : effects) {
            if (effect instanceof Effect.Happened now) {
                events = now.events();
                othersEnd = now.replaced() ? revision : othersEnd;
            }
        }
    }

    /** All events after {@code position}, or null if some of them may be from earlier steps. */
    @Nullable
    List<Event> after(EventPosition position) {
        return position.compareTo(EventPosition.after(othersEnd)) < 0
                ? null
                : events.stream().filter(each -> !position.isAtOrBehind(each)).toList();
    }
}
