package io.lockservice.cell.command;

import io.lockservice.api.Grant;
import io.lockservice.api.Name;
import io.lockservice.api.Problem;
import io.lockservice.api.Reply;
import io.lockservice.api.event.Event;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What one command did.
 *
 * @param reply for the client; null if no client sent the command, if its epoch has passed, if the call has to
 *     wait ({@code StateMachine.holdsBack}), or if this was not its last chunk
 * @param epochStarted the new epoch if the command was {@link Command.StartEpoch}, else 0
 * @param grants locks granted to the caller or to waiters, in order
 * @param opened the session that the command opened, or null
 * @param closing a session that will end later, or null
 * @param ended sessions that the command ended
 * @param withdrawn queue entries that were removed without a grant, in order
 * @param delays lock-delays that start now
 * @param events what changed, in order
 * @param told sessions with new events in their inboxes. Those that were told of a new epoch are in the order of their ids
 * @param deliveries at least as many as the events and notices that the command has queued for inboxes
 */
public record Applied(
        @Nullable Reply reply,
        long epochStarted,
        List<Grant> grants,
        @Nullable String opened,
        @Nullable Closing closing,
        List<String> ended,
        List<Place> withdrawn,
        List<Delay> delays,
        List<Event> events,
        Set<String> told,
        long deliveries) {
    /** The same result with {@code sessions} as those that have new events. */
    public Applied telling(Set<String> sessions, long queued) {
        return new Applied(
                reply, epochStarted, grants, opened, closing, ended, withdrawn, delays, events, sessions, queued);
    }

    /** Nobody gets the lock for {@code delayMs} from now on; {@code token} belongs to the hold that ended. */
    public record Delay(Name name, long token, long delayMs) {}

    /** A session that will end {@code afterMs} from now. */
    public record Closing(String session, long afterMs) {}

    /**
     * A queue entry that was removed without a grant.
     *
     * @param name the lock's node
     * @param session the session that waited
     * @param ticket identifies the queue entry; never reused
     * @param problem the reply if a call still waits: timed out or given up, node deleted, session ended
     */
    public record Place(String name, String session, long ticket, Problem problem) {}
}
