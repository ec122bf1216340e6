package io.lockservice.sim.client;

import static io.lockservice.sim.cluster.Scheduler.MS;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Condition;
import io.lockservice.api.Content;
import io.lockservice.api.LockCreation;
import io.lockservice.api.LockMode;
import io.lockservice.api.Name;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.request.ImplicitSession;
import io.lockservice.request.LockCaller;
import io.lockservice.sim.cluster.Conditions;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A careless script. It takes a lock with the same key as its rivals, and writes and deletes the file of that name in the files view. */
final class JobClient {
    private static final Name JOB = Name.root(Conditions.CELL).child("job");
    private static final int FIRST_KEY = 100;

    private final String note;
    private final Caller caller;
    private final SplittableRandom random;
    private final Timetable times;
    private int rounds;
    private boolean silent;

    JobClient(String note, Caller caller, SplittableRandom random, Timetable times) {
        this.note = note;
        this.caller = caller;
        this.random = random;
        this.times = times;
    }

    void start() {
        times.after(1 + random.nextLong(300 * MS), this::round);
    }

    void silence() {
        silent = true;
    }

    private void round() {
        String wanted = ImplicitSession.prefix(FIRST_KEY + random.nextInt(2)) + note + "_" + ++rounds;
        Map<String, String> metadata = new LockCaller(LockMode.EXCLUSIVE, note, 0, "").metadata();
        send(new Request.OpenSession(wanted, "", 1_000, metadata), null, reply -> {
            String session = ((Reply.SessionOpened) reply).session();
            send(
                    new Request.Acquire(JOB, LockMode.EXCLUSIVE, 200, false, LockCreation.EPHEMERAL, note),
                    session,
                    granted -> work(session));
        });
    }

    private void work(String session) {
        Request write = new Request.WriteFile(JOB, Content.EMPTY, Condition.NONE, true, false);
        Request delete = new Request.DeleteNode(JOB, false, Condition.NONE);
        Request last = random.nextBoolean()
                ? delete
                : new Request.Transaction(List.of(), List.of(delete, write, delete), List.of());
        Runnable release = () -> send(new Request.Release(JOB), session, released -> start());
        send(write, null, written -> send(last, null, deleted -> times.after(random.nextLong(100 * MS), release)));
    }

    private void send(Request request, @Nullable String session, Consumer<Reply> next) {
        if (silent) {
            return;
        }
        ClientCall call = new ClientCall(request, ClientCall.ANONYMOUS, session, null, null).withFilesView(true);
        caller.call(call, 1, 300, request instanceof Request.Acquire acquire ? acquire.waitMs() : 0, told -> {
            Reply reply = told.reply();
            if (reply == null || reply instanceof Reply.Failed) {
                start();
            } else {
                next.accept(reply);
            }
        });
    }
}
