package io.lockservice.client.moments;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Name;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.Stat;
import io.lockservice.cell.Elapsed;
import io.lockservice.cell.StateMachine;
import io.lockservice.client.fake.VirtualTime;
import io.lockservice.client.transport.Call;
import io.lockservice.log.LogRecord;
import io.lockservice.replica.Input;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The cell of a run: it stops and starts again from its log, and shows what it holds. */
final class Cell {
    static final String NAME = "test";
    static final String ROOT = "/ls/" + NAME;

    private static final String OPERATOR = ClientCall.operator("operator");

    private final World world;
    private final List<LogRecord> journal = new ArrayList<>();
    private int starts;
    private @Nullable Running running;

    /** The newest state. A replica that starts again lacks the end of its log until it leads. */
    private StateMachine state = new StateMachine(NAME, 0);

    private record Running(VirtualTime.Machine machine, CellProcess process, CellHttp http) {}

    Cell(World world) {
        this.world = world;
    }

    static Name name(String path) {
        return Name.parse(path, NAME);
    }

    void start() {
        VirtualTime.Machine machine = world.time.machine();
        CellProcess process = new CellProcess(world, machine, journal, ++starts);
        running = new Running(machine, process, new CellHttp(process, machine));
    }

    /** Returns false if the cell is down already. */
    boolean stop() {
        Running last = running;
        if (last != null) {
            state = state();
            running = null;
            last.machine().pause();
            last.http().closeConnections();
        }
        return last != null;
    }

    /** Returns null if the cell is down. */
    @Nullable
    CellRequest handle(String principal, Call call) {
        return running == null ? null : running.http().handle(principal, call);
    }

    /** Whether the cell would execute a write at once. Otherwise it is down, has no leader, or may wait for caches. */
    boolean isPrompt() {
        return running != null && running.process().serves() && !state().isAnyCaching();
    }

    /** Sends a request of an operator. The future fails if the cell is down. */
    Future<Reply> operate(Request request) {
        if (running == null) {
            return Future.failedFuture("the cell is down");
        }
        Promise<Reply> reply = Promise.promise();
        running.process()
                .call(asOperator(request), 1_000, Input.Called.LINEARIZABLE, answer -> reply.complete(answer.reply()));
        running.process().step();
        return reply.future();
    }

    boolean isAlive(String session) {
        return state().isAlive(session);
    }

    long revision() {
        return state().revision();
    }

    List<Reply.SessionDetail> sessions() {
        return state().sessions().stream()
                .map(session -> session.id())
                .sorted()
                .map(id -> (Reply.SessionDetail) read(new Request.GetSession(id)))
                .toList();
    }

    /** The lock of a node, without holders if there is no such node. */
    Reply.LockState lock(String path) {
        return read(new Request.GetLock(name(path))) instanceof Reply.LockState lock
                ? lock
                : new Reply.LockState(path, null, 0, List.of(), List.of());
    }

    boolean isGranted(String path, long token) {
        return lock(path).holders().stream().anyMatch(holder -> holder.token() == token);
    }

    @Nullable
    Stat stat(String path) {
        return state().stat(name(path));
    }

    /** The text of a file; empty if there is no such file. */
    String text(String path) {
        return read(new Request.ReadFile(name(path))) instanceof Reply.Node node && node.content() != null
                ? new String(node.content().bytes(), StandardCharsets.UTF_8)
                : "";
    }

    /** The texts of the files in a directory, by the last components of their names. */
    Map<String, String> texts(String directory) {
        Map<String, String> texts = new TreeMap<>();
        if (read(new Request.ListChildren(name(directory), 100, "")) instanceof Reply.Children listed) {
            listed.children().forEach(child -> texts.put(name(child.name()).leaf(), text(child.name())));
        }
        return texts;
    }

    private Reply read(Request.Read request) {
        return state().query(asOperator(request), Elapsed.UNKNOWN);
    }

    private StateMachine state() {
        return running != null && running.process().state().revision() >= state.revision()
                ? running.process().state()
                : state;
    }

    private static ClientCall asOperator(Request request) {
        return new ClientCall(request, OPERATOR, null, null, null);
    }
}
