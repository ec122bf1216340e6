package io.lockservice.client.cli.tree;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Stat;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.LockServiceException;
import io.lockservice.client.Operation;
import io.lockservice.client.Problems;
import io.lockservice.client.cli.shell.Shell;
import io.lockservice.client.protocol.NodeJson;
import io.lockservice.client.protocol.Paths;
import io.lockservice.client.transport.Response;
import io.vertx.core.buffer.Buffer;
import org.jspecify.annotations.Nullable;

/** The requests that an export or import sends to the cell. */
record TreeCalls(Shell shell, LockServiceClient client) {
    /** Sends an operation. An export or import is one long job, so it waits whenever it exceeds the caller's rate limit. */
    Response ask(Operation operation) throws InterruptedException {
        while (true) {
            try {
                return shell.ask(client, operation);
            } catch (LockServiceException failure) {
                // The client has paused between its own attempts.
                if (!Problems.isCode(failure, ProblemCode.RATE_LIMITED) || failure.outcomeUnknown()) {
                    throw failure;
                }
            }
        }
    }

    /** The stat of a node, or null if there is none. */
    @Nullable
    Stat find(String name) throws InterruptedException {
        try {
            return NodeJson.stat(ask(Operation.get(Paths.node(name))).json());
        } catch (LockServiceException failure) {
            if (Problems.isCode(failure, ProblemCode.NO_SUCH_NODE)) {
                return null;
            }
            throw failure;
        }
    }

    byte[] content(String name) throws InterruptedException {
        return ask(Operation.get(Paths.file(name))).body().getBytes();
    }

    /** Sends a transaction. One that only reads needs no idempotency key. */
    Response transact(ObjectNode transaction, boolean writes) throws InterruptedException {
        Operation post = writes ? Operation.post(Paths.TRANSACTIONS) : Operation.query(Paths.TRANSACTIONS);
        return ask(post.header("Content-Type", "application/json").withBody(Buffer.buffer(transaction.toString())));
    }

    /** The revision of the state that an answer shows. */
    static long revision(Response answer) {
        return answer.number("Lockservice-Revision", -1);
    }

    /** The index of the operation for which the cell has refused a transaction, or -1. */
    static int index(LockServiceException refusal) {
        Response answer = refusal.response();
        return answer == null ? -1 : answer.json().path("index").asInt(-1);
    }
}
