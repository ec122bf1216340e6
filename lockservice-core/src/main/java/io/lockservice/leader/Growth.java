package io.lockservice.leader;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Request;
import io.lockservice.cell.StateMachine;
import io.lockservice.check.Check;
import io.lockservice.check.InvariantViolation;
import org.jspecify.annotations.Nullable;

/**
 * Decides which requests can add data to the state. The leader refuses these while disk space or heap is short. It
 * still accepts requests that release something, and those that a session needs to keep what it has.
 */
final class Growth {
    static final Problem REFUSAL = new Problem(
            ProblemCode.STORAGE_FULL,
            "the disks of too many replicas are nearly full, or the heap of one is, so requests that add data are refused;"
                    + " delete data or add space, then try again");

    private Growth() {}

    /** Whether {@code call}, which is a write, can add data. {@link HeapRoom} counts the outcomes of all writes. */
    static boolean isBy(ClientCall call, StateMachine state) {
        return isBy((Request.Write) call.request(), call.session(), state);
    }

    private static boolean isBy(Request.Write request, @Nullable String session, StateMachine state) {
        if (request instanceof Request.Transaction transaction) {
            return transaction
                    .operations()
                    .anyMatch(each -> each instanceof Request.Write write && isBy(write, session, state));
        } else if (request instanceof Request.Acquire acquire) {
            return session == null
                    || (state.held(acquire.name(), session) == null && state.queued(acquire.name(), session) == null);
        } else if (request instanceof Request.SetAcl set) {
            return set.recursive();
        } else if (request instanceof Request.Govern) {
            return request instanceof Request.SetAclRule;
        } else if (request instanceof Request.WriteFile
                || request instanceof Request.Edit
                || request instanceof Request.Register
                || request instanceof Request.MakeDirectory
                || request instanceof Request.OpenHandle
                || request instanceof Request.OpenSession) {
            return true;
        } else if (request instanceof Request.Release
                || request instanceof Request.ForceRelease
                || request instanceof Request.DeleteNode
                || request instanceof Request.CloseHandle
                || request instanceof Request.CloseSession) {
            return false;
        }
        throw new InvariantViolation(Check.noCaseFor(request));
    }
}
