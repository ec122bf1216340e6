package io.lockservice.client.cli.tree;

import io.lockservice.api.ProblemCode;
import io.lockservice.api.Stat;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.LockServiceException;
import io.lockservice.client.Problems;
import io.lockservice.client.calls.ApiCall;
import io.lockservice.client.calls.NodeApi;
import io.lockservice.client.cli.shell.Shell;
import org.jspecify.annotations.Nullable;

/** The requests that an export or import sends to the cell. */
record TreeCalls(Shell shell, LockServiceClient client) {
    /** Sends a call. An export or import is one long job, so it waits whenever it exceeds the caller's rate limit. */
    <T> T call(ApiCall<T> call) throws InterruptedException {
        while (true) {
            try {
                return shell.call(client, call);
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
            return call(NodeApi.getStat(name));
        } catch (LockServiceException failure) {
            if (Problems.isCode(failure, ProblemCode.NO_SUCH_NODE)) {
                return null;
            }
            throw failure;
        }
    }

    byte[] content(String name) throws InterruptedException {
        return call(NodeApi.readFile(name)).getBytes();
    }
}
