package io.lockservice.client.coordination;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Stat;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.LockServiceException;
import io.lockservice.client.Operation;
import io.lockservice.client.Session;
import io.lockservice.client.engine.Outcomes;
import io.lockservice.client.protocol.Checked;
import io.lockservice.client.protocol.NodeJson;
import io.lockservice.client.protocol.Paths;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.Optional;

/**
 * A barrier that makes programs wait until somebody opens it. It is closed as long as its node exists. Every program may
 * close or open it.
 *
 * <p>All programs that wait when the barrier opens pass, even if it is closed again at once. Closing and opening take effect at
 * most once: if the outcome is unknown, the client retries for up to a minute to find it out. Thread-safe. Futures complete as
 * {@link LockServiceClient} describes and fail with a {@link LockServiceException}.
 */
public final class DistributedBarrier {
    private static final long NOT_SEEN = -1;

    private final LockServiceClient client;
    private final String name;

    private DistributedBarrier(LockServiceClient client, String name) {
        this.client = client;
        this.name = name;
    }

    /** Returns the barrier stored in the node {@code name}. */
    public static DistributedBarrier of(LockServiceClient client, String name) {
        return new DistributedBarrier(client, Checked.nodeName("a barrier", name));
    }

    /**
     * Closes the barrier until {@link #remove}, also if it is closed for a session already.
     *
     * @return true if it was open before. Fails with {@code barrier-owned} if its node is an ephemeral file of one session
     */
    public Future<Boolean> set() {
        return client.loop().call(this::closedForGood);
    }

    /**
     * Closes the barrier until {@link #remove} or the end of {@code session}, so that a program that dies does not leave it
     * closed. If several sessions do that, the barrier opens with the end of the last.
     *
     * @return true if it was open before. Fails with {@code barrier-owned} if its node is an ephemeral file of another session
     */
    public Future<Boolean> setFor(Session session) {
        return session.client()
                .loop()
                .call(() -> SharedEphemeralFile.keep(
                        session,
                        name,
                        "",
                        found -> {
                            if (found.stat().owner() != null
                                    && !session.id().equals(found.stat().owner())) {
                                throw owned();
                            }
                        },
                        NodeCalls.SETTLING))
                .map(outcome -> outcome == SharedEphemeralFile.Outcome.CREATED);
    }

    /** Opens the barrier. Succeeds also if it is already open. */
    public Future<Void> remove() {
        return client.loop().call(() -> NodeCalls.delete(client, name));
    }

    /** Whether the barrier is closed. Another program may change that before the answer arrives. */
    public Future<Boolean> isSet() {
        return NodeCalls.read(client, name).map(Optional::isPresent);
    }

    /** Waits until the barrier is open. Completes at once if it already is. */
    public Waiting<Void> await() {
        return Waiting.in(client, name, "the wait at " + name, new Open());
    }

    /** Returns the name of the node. */
    public String name() {
        return name;
    }

    private Future<Boolean> closedForGood() {
        return write(Operation.put(Paths.file(name) + "?parents=true").header("If-None-Match", "*"))
                .compose(created -> created.isPresent()
                        ? Future.succeededFuture(true)
                        : madeLasting().compose(lasts -> lasts ? Future.succeededFuture(false) : closedForGood()));
    }

    /**
     * Content makes a {@link SharedEphemeralFile} permanent. It stays the same node: a new one would let the waiters pass. Returns false if
     * the node has changed or is gone.
     */
    private Future<Boolean> madeLasting() {
        return client.execute(Operation.get(Paths.node(name) + "?content=true"))
                .compose(response -> {
                    JsonNode node = response.json();
                    SharedEphemeralFile.Found found = SharedEphemeralFile.Found.of(node, node.path("content"));
                    Stat stat = found.stat();
                    if (!stat.ephemeral()) {
                        return Future.succeededFuture(true);
                    }
                    if (stat.owner() != null) {
                        return Future.failedFuture(owned());
                    }
                    return write(Operation.put(Paths.file(name))
                                    .header("If-Match", NodeJson.entityTag(stat.instance(), stat.contentGeneration()))
                                    .withBody(Buffer.buffer(found.content().isEmpty() ? "set" : found.content())))
                            .compose(written -> written.filter(Stat::ephemeral).isPresent()
                                    ? Future.failedFuture(owned())
                                    : Future.succeededFuture(written.isPresent()));
                })
                .recover(Outcomes.orIf(ProblemCode.NO_SUCH_NODE, false));
    }

    /**
     * Empty if the write's condition does not hold. Settles an unknown outcome, because a delayed duplicate of the request could close a
     * barrier that was opened in the meantime.
     */
    private Future<Optional<Stat>> write(Operation conditional) {
        return NodeCalls.settled(client.loop(), client::execute, conditional, NodeCalls.SETTLING)
                .map(response -> Optional.ofNullable(NodeJson.stat(response.json())))
                .recover(Outcomes.orIf(ProblemCode.GENERATION_MISMATCH, Optional.empty()));
    }

    private LockServiceException owned() {
        return new LockServiceException(
                "barrier-owned",
                "the barrier " + name + " opens when the session that closed it ends, and that cannot be changed;"
                        + " close it again after it has opened");
    }

    /** If the node is a different instance than at the last check, the barrier was open in between. */
    private final class Open implements Waiting.Condition<Void> {
        private long instance = NOT_SEEN;

        @Override
        public Future<Boolean> look() {
            return NodeCalls.read(client, name).map(found -> {
                long now = found.map(NodeCalls.Node::instance).orElse(NOT_SEEN);
                boolean isOpen = now == NOT_SEEN || (instance != NOT_SEEN && now != instance);
                instance = now;
                return isOpen;
            });
        }
    }
}
