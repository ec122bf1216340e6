package io.lockservice.server.zookeeper;

import io.lockservice.api.Answer;
import io.lockservice.api.ClientCall;
import io.lockservice.api.Content;
import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.Request.CreateFile;
import io.lockservice.api.Request.CreateFile.Lifetime;
import io.lockservice.api.SessionOwner;
import io.lockservice.request.SessionOrigin;
import io.lockservice.server.admission.Caller;
import io.lockservice.server.zookeeper.ZooKeeperPort.PortContext;
import io.lockservice.server.zookeeper.auth.ZnodeAcl;
import io.lockservice.server.zookeeper.wire.Disconnect;
import io.lockservice.server.zookeeper.wire.ErrorCode;
import io.lockservice.server.zookeeper.wire.FrameReader;
import io.lockservice.server.zookeeper.wire.FrameWriter;
import io.lockservice.server.zookeeper.wire.Reason;
import io.vertx.core.buffer.Buffer;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The first request of a connection, which opens a session or takes one over from another connection. */
final class Handshake {
    /** A client gives each server a third of its timeout, or less. It should then find this replica ready for its next try. */
    private static final long TIMEOUT_MS = 5_000;

    /** A session that has had one connection only is far below this turn. */
    private static final long LOWEST_TURN = 1L << 48;

    private static final SecureRandom RANDOM = new SecureRandom();

    private final PortContext port;
    private final ConnectionWaits waits;
    private final Caller caller;
    private final long seenZxid;
    private final int askedMs;
    private final boolean isNew;
    private final boolean knowsReadOnly;
    private final SessionCredentials credentials;
    private final Consumer<@Nullable Opened> next;
    private String session;

    /**
     * A session that this connection may use.
     *
     * @param remainingMs what was left of the lease at {@code askedNanos}
     * @param turn the session's turn
     */
    record Opened(String session, long leaseMs, long remainingMs, long askedNanos, long turn) {}

    /** {@code next} gets null if the session has expired. */
    Handshake(
            PortContext port,
            ConnectionWaits waits,
            Caller caller,
            PortLog.Client log,
            FrameReader in,
            Consumer<@Nullable Opened> next) {
        this.port = port;
        this.waits = waits;
        this.caller = caller;
        this.next = next;
        in.int32();
        seenZxid = in.int64();
        askedMs = in.int32();
        long number = in.int64();
        byte[] password = in.bytes();
        knowsReadOnly = in.hasMore();
        isNew = number == 0;
        credentials = isNew
                ? SessionCredentials.random(RANDOM)
                : new SessionCredentials(number, password == null ? new byte[0] : password);
        session = credentials.session(caller.principal());
        log.session(number);
    }

    /** The address of a caller of this port ends with its port. */
    static String hostOf(Caller caller) {
        return caller.address().substring(0, Math.max(0, caller.address().lastIndexOf(':')));
    }

    void begin() {
        if (!isNew) {
            takeOver();
            return;
        }
        checkSeen(0);
        Problem tooMany = caller.count(1);
        if (tooMany != null) {
            throw new Disconnect(tooMany);
        }

        long askedNanos = System.nanoTime();
        ask(
                new Request.OpenSession(
                        session,
                        "ZooKeeper client " + caller.address(),
                        SessionLease.leaseMs(askedMs, port.settings()),
                        SessionOrigin.stored(Map.of(), null, hostOf(caller))),
                null,
                answer -> {
                    Reply.SessionOpened opened = (Reply.SessionOpened) answer.reply();
                    waits.whenApplied(
                            answer.revision(),
                            () -> makeSpecialNodes(
                                    new Opened(session, opened.leaseMs(), opened.remainingMs(), askedNanos, 0)));
                });
    }

    /** The keep-alive comes first, so that the session lives on even if a leader under overload refuses writes. */
    private void takeOver() {
        long askedNanos = System.nanoTime();
        ask(new Request.KeepAlive(session, 0, Request.KeepAlive.NO_ACK), null, answer -> {
            checkSeen(answer.revision());
            takeTurn((Reply.KeptAlive) answer.reply(), askedNanos);
        });
    }

    /**
     * A client must never see an older state than before. One that brings a session of another cell does not get here: it is told that the
     * session has expired, and can begin anew. {@code leadersRevision} is what this replica will have applied before it replies, or 0.
     */
    private void checkSeen(long leadersRevision) {
        long revision = Math.max(leadersRevision, port.replica().status().revision());
        if (seenZxid > revision) {
            throw new Disconnect(
                    Reason.LATER_ZXID,
                    "it has seen the zxid 0x" + Long.toHexString(seenZxid) + ", and this replica has 0x"
                            + Long.toHexString(revision)
                            + ". If the client comes from ZooKeeper or another cell, restart it");
        }
    }

    /** The new turn shuts out the writes that are still in flight from the last connection. The client must not be overtaken by them. */
    private void takeTurn(Reply.KeptAlive kept, long askedNanos) {
        long turn = LOWEST_TURN + (RANDOM.nextLong() >>> 2);
        Opened opened = new Opened(session, kept.leaseMs(), kept.remainingMs(), askedNanos, turn);
        ask(
                new Request.Transaction(List.of(new Request.Guard.Turn(null, turn)), List.of(), List.of()),
                session,
                moved -> waits.whenApplied(moved.revision(), () -> next.accept(opened)));
    }

    private void ask(Request request, @Nullable String in, Consumer<Answer> succeeded) {
        waits.call(request, in, TIMEOUT_MS, answer -> {
            if (!(answer.reply() instanceof Reply.Failed failed)) {
                succeeded.accept(answer);
            } else if (failed.problem().code() != ProblemCode.SESSION_EXPIRED) {
                throw new Disconnect(failed.problem());
            } else if (!isNew && SessionOwner.isOwned(session)) {
                // The client may have opened its session before it had a principal.
                session = credentials.session(ClientCall.ANONYMOUS);
                takeOver();
            } else {
                next.accept(null);
            }
        });
    }

    /** Creates the znodes that every ZooKeeper has, before the first client looks. An operator may have created the root, to set its ACLs. */
    private void makeSpecialNodes(Opened opened) {
        Znodes znodes = port.znodes();
        Request.Read look = new Request.GetStat(znodes.name("/zookeeper", ErrorCode.NO_NODE), false);
        if (port.replica().inspect(look) instanceof Reply.Node) {
            next.accept(opened);
            return;
        }
        List<Request> all = new ArrayList<>();
        for (String path : Znodes.SPECIAL) {
            Map<String, String> acl =
                    Map.of(ZnodeAcl.ATTRIBUTE, path.endsWith("/config") ? ZnodeAcl.READ_ONLY.attribute(List.of()) : "");
            all.add(new CreateFile(
                    znodes.name(path, ErrorCode.NO_NODE), Content.EMPTY, acl, Lifetime.PERMANENT, false));
        }
        Request.Write make = new Request.Transaction(
                List.of(new Request.Guard.Exists(znodes.root(), false)), all, all.subList(1, all.size()));
        waits.callAsCell(make, TIMEOUT_MS, answer -> {
            if (answer.reply() instanceof Reply.Failed failed
                    && !failed.problem().code().kept()) {
                throw new Disconnect(failed.problem());
            }
            waits.whenApplied(answer.revision(), () -> next.accept(opened));
        });
    }

    /** The reply to the client. A timeout of 0 tells it that its session has expired. */
    Buffer reply(int timeoutMs) {
        FrameWriter out = new FrameWriter().int32(0).int32(timeoutMs);
        out.int64(timeoutMs == 0 ? 0 : credentials.number())
                .bytes(timeoutMs == 0 ? new byte[SessionCredentials.PASSWORD_BYTES] : credentials.password());
        return (knowsReadOnly ? out.bool(false) : out).toBuffer();
    }
}
