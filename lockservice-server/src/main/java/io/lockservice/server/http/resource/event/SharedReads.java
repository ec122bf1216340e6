package io.lockservice.server.http.resource.event;

import io.lockservice.api.Answer;
import io.lockservice.api.ClientCall;
import io.lockservice.api.Problem;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.server.driver.ReplicaView;
import io.lockservice.server.http.exchange.EventSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Reads events once for all polls that ask the same at the same time, as all watchers of a node do after a write. The principal is
 * part of the question, so no poll gets what was read with other rights. Threading: the event loop of the requests.
 */
final class SharedReads {
    private final ReplicaView replica;
    private final Map<Question, List<Consumer<EventBatch>>> inFlight = new HashMap<>();

    /** With the replica's revision, because a read that began before a change may not show it. */
    private record Question(ClientCall call, boolean content, long maxStaleMs, long revision) {}

    SharedReads(ReplicaView replica) {
        this.replica = replica;
    }

    /** Like {@link EventSource#confirm}. With {@code content}, the batch has the contents of the files. */
    void read(
            EventSource source,
            Request.ReadEvents what,
            boolean content,
            long maxStaleMs,
            Consumer<EventBatch> next,
            BiConsumer<Answer, Problem> failed) {
        ClientCall call = source.checkedCall(what);
        Question question =
                new Question(call, content, maxStaleMs, replica.status().revision());
        List<Consumer<EventBatch>> polls = inFlight.computeIfAbsent(question, _ -> new ArrayList<>());
        polls.add(batch -> source.deliver(what, batch.answer(), () -> next.accept(batch), failed));
        if (polls.size() == 1) {
            source.ask(what, maxStaleMs, answer -> {
                inFlight.remove(question);
                EventBatch batch = content
                        ? new EventBatch(
                                current(source, what, answer), stat -> replica.contentOf(stat, call.principal()))
                        : new EventBatch(answer, null);
                polls.forEach(poll -> poll.accept(batch));
            });
        }
    }

    /**
     * The replica may apply writes between a read and its answer, and keeps only the newest contents. So the events of a file that is
     * written all the time would never have one.
     */
    private static Answer current(EventSource source, Request.ReadEvents what, Answer answer) {
        boolean hasLatestWrites = answer.reply() instanceof Reply.EventPage page
                && page.complete()
                && !page.events().isEmpty();
        return hasLatestWrites ? source.renewed(what, answer) : answer;
    }
}
