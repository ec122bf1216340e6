package io.lockservice.leader;

import io.lockservice.api.Content;
import io.lockservice.api.Problem;
import io.lockservice.api.Request;
import io.lockservice.check.Check;
import io.lockservice.check.InvariantViolation;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The largest file content that this leader accepts for the log. Replicas apply what is in the log regardless of its
 * size, because their limits may differ or may have changed since.
 *
 * @param mostBytes maximum size of one file
 */
record ContentSizes(int mostBytes) {
    /** Why {@code request} is too large, or null if it is not. */
    @Nullable
    Problem refusal(Request request) {
        if (request instanceof Request.Transaction transaction) {
            Problem refusal = refusal(transaction.then());
            return refusal == null ? refusal(transaction.otherwise()) : refusal;
        }
        Content content = request instanceof Request.Write write ? contentOf(write) : null;
        return content == null ? null : Problem.tooLarge(content, mostBytes);
    }

    private @Nullable Problem refusal(List<Request> operations) {
        for (int i = 0; i < operations.size(); i++) {
            Problem refusal = refusal(operations.get(i));
            if (refusal != null) {
                return Problem.inOperation(i, refusal);
            }
        }
        return null;
    }

    private static @Nullable Content contentOf(Request.Write request) {
        if (request instanceof Request.WriteFile write) {
            return write.content();
        } else if (request instanceof Request.Edit edit) {
            return edit.content();
        } else if (request instanceof Request.Register register) {
            return register.content();
        } else if (request instanceof Request.OpenHandle open) {
            return open.create() == null ? null : open.create().content();
        } else if (request instanceof Request.MakeDirectory
                || request instanceof Request.DeleteNode
                || request instanceof Request.SetAcl
                || request instanceof Request.Govern
                || request instanceof Request.Acquire
                || request instanceof Request.Release
                || request instanceof Request.ForceRelease
                || request instanceof Request.CloseHandle
                || request instanceof Request.OpenSession
                || request instanceof Request.CloseSession
                || request instanceof Request.Transaction) {
            return null;
        }
        throw new InvariantViolation(Check.noCaseFor(request));
    }
}
