package io.lockservice.benchmarks;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Condition;
import io.lockservice.api.Content;
import io.lockservice.api.LockCreation;
import io.lockservice.api.LockMode;
import io.lockservice.api.Name;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/** What a request costs the core of a replica: consensus, the leader's duties and the state of the cell. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Warmup(iterations = 5, time = 2)
@Measurement(iterations = 5, time = 1)
@Fork(1)
public class RequestBenchmark {
    private static final String SESSION = "session";
    private static final long LEASE_MS = 3_600_000;
    private static final Content CONTENT = new Content(new byte[256]);
    private static final Name LOCK = fileNamed("lock");

    /** Files in the cell. */
    @Param({"1000", "100000"})
    public int files;

    private final LonelyCell cell = new LonelyCell();
    private final Request acquire = new Request.Acquire(LOCK, LockMode.EXCLUSIVE, 0, false, LockCreation.EPHEMERAL, "");
    private final Request release = new Request.Release(LOCK);
    private int next;
    private long writes;
    private @Nullable String lastKey;

    /** Fills the cell. */
    @Setup
    public void fill() {
        cell.call(ClientCall.of(new Request.OpenSession(SESSION, "", LEASE_MS, Map.of(), false)));
        for (int i = 0; i < files; i++) {
            write();
        }
    }

    /** Replaces one file after the other. */
    @Benchmark
    public Reply write() {
        return expect(
                Reply.Written.class, withKey(new Request.WriteFile(nextFile(), CONTENT, Condition.NONE, false, false)));
    }

    /** Reads one file after the other, linearizable. */
    @Benchmark
    public Reply read() {
        return expect(Reply.Node.class, ClientCall.of(new Request.ReadFile(nextFile()), SESSION));
    }

    /** Acquires and releases a lock. */
    @Benchmark
    public Reply lockPair() {
        expect(Reply.Granted.class, withKey(acquire));
        return cell.call(withKey(release));
    }

    private Name nextFile() {
        next = (next + 1) % files;
        return fileNamed("file-" + next);
    }

    private static Name fileNamed(String name) {
        return Name.root(LonelyCell.NAME).child(name);
    }

    /** A write as the clients send it: in a session, with an idempotency key, and with the previous key for the cell to forget. */
    private ClientCall withKey(Request request) {
        writes++;
        var idempotency = new ClientCall.Idempotency("key-" + writes, writes, lastKey);
        lastKey = idempotency.key();
        return new ClientCall(request, ClientCall.ANONYMOUS, SESSION, idempotency, null);
    }

    private Reply expect(Class<? extends Reply> type, ClientCall call) {
        Reply reply = cell.call(call);
        if (!type.isInstance(reply)) {
            throw new IllegalStateException(call + " was answered by " + reply);
        }
        return reply;
    }
}
