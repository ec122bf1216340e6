package io.lockservice.server.zookeeper;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Name;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.Stat;
import io.lockservice.api.event.Event;
import io.lockservice.api.event.EventPosition;
import io.lockservice.server.driver.ReplicaCalls;
import io.vertx.core.buffer.Buffer;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Turns the events of the cell into notifications. Every reply comes after a call of {@link #catchUp}, so a client hears of a change before it
 * sees it, and a new watch begins exactly at the state that its read has seen.
 */
final class Notifier {
    /** The types of notifications. */
    static final int CREATED = 1;

    static final int DELETED = 2;
    static final int DATA_CHANGED = 3;
    static final int CHILDREN_CHANGED = 4;

    private static final int XID = -1;
    private static final int CONNECTED = 3;
    private static final int PAGE = 1_000;

    private final ReplicaCalls replica;
    private final Znodes znodes;
    private final Watches watches;
    private final Runnable onGap;
    private final Set<Client> told = new LinkedHashSet<>();
    private long revision;

    /** {@code onGap} runs if this replica has skipped events. It must end all connections, so that the clients restore their watches. */
    Notifier(ReplicaCalls replica, Znodes znodes, Watches watches, Runnable onGap) {
        this.replica = replica;
        this.znodes = znodes;
        this.watches = watches;
        this.onGap = onGap;
    }

    /** Notifies the clients of all that this replica has applied, and returns its revision. */
    long catchUp() {
        long before = revision;
        revision = replica.status().revision();
        EventPosition after = EventPosition.after(before);
        for (boolean isDone = before == revision; !isDone && !watches.isEmpty(); ) {
            if (!(read(new Request.ReadEvents(znodes.root(), true, after, PAGE)) instanceof Reply.EventPage page)) {
                onGap.run();
                break;
            }
            page.events().forEach(this::dispatch);
            after = page.end();
            isDone = page.complete();
        }
        if (!told.isEmpty()) {
            List<Client> all = List.copyOf(told);
            told.clear();
            all.forEach(Client::flush);
        }
        return revision;
    }

    private @Nullable Reply read(Request.Read request) {
        return replica.readNow(new ClientCall(request, ClientCall.REPLICA, null, null, null));
    }

    private void dispatch(Event event) {
        int type = switch (event.type()) {
            case NODE_CREATED -> CREATED;
            case NODE_DELETED -> DELETED;
            case CONTENT_CHANGED -> DATA_CHANGED;
            default -> 0;
        };
        String path = type == 0 || event.name() == null ? null : znodes.path(event.name());
        if (path == null) {
            return;
        }
        int kinds = Watches.DATA | Watches.PERSISTENT | Watches.RECURSIVE | (type == DELETED ? Watches.CHILDREN : 0);
        Set<Client> clients = new LinkedHashSet<>(watches.fire(path, kinds));
        for (String above = path; !above.equals("/"); ) {
            above = Znodes.parent(above);
            clients.addAll(watches.fire(above, Watches.RECURSIVE));
        }
        clients.removeIf(client -> !mayRead(client, event.stat())
                || !replica.mayRead(event, client.guest().principal()));
        tell(clients, type, path, event.revision());
        if (type != DATA_CHANGED && !path.equals("/")) {
            childrenChanged(Znodes.parent(path), event.revision());
        }
    }

    private void childrenChanged(String path, long at) {
        Set<Client> clients = watches.fire(path, Watches.CHILDREN | Watches.PERSISTENT);
        if (!clients.isEmpty()) {
            Name name = znodes.name(path, Code.NO_NODE);
            Stat stat = statOf(path);
            clients.removeIf(client -> !mayRead(client, stat)
                    || !replica.mayRead(name, client.guest().principal()));
            tell(clients, CHILDREN_CHANGED, path, at);
        }
    }

    private @Nullable Stat statOf(String path) {
        Name name = znodes.find(path);
        return name != null && read(new Request.GetStat(name, false)) instanceof Reply.Node node ? node.stat() : null;
    }

    private static boolean mayRead(Client client, @Nullable Stat stat) {
        return stat == null || client.logins().may(Acl.Permission.READ, stat);
    }

    private void tell(Set<Client> clients, int type, String path, long at) {
        if (!clients.isEmpty()) {
            Buffer frame = notification(type, path, at);
            clients.forEach(client -> client.send(frame));
            told.addAll(clients);
        }
    }

    /** {@code at} is the revision of the change, or -1 if that is not known. */
    static Buffer notification(int type, String path, long at) {
        return FrameWriter.reply(XID, Code.OK)
                .at(at)
                .int32(type)
                .int32(CONNECTED)
                .text(path)
                .toBuffer();
    }
}
