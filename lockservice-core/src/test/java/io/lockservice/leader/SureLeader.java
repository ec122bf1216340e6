package io.lockservice.leader;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Name;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.cell.command.Command;
import io.lockservice.cell.repeat.RequestId;
import io.lockservice.leader.step.DutyHost;

/** A host that is certain to lead. Calls that a test does not override fail. */
abstract class SureLeader implements DutyHost {
    @Override
    public long nowNanos() {
        return 0;
    }

    @Override
    public long wallMs() {
        return 0;
    }

    @Override
    public boolean propose(Command command) {
        throw new AssertionError("not expected: " + command);
    }

    @Override
    public boolean hasRoomToGrow() {
        return true;
    }

    @Override
    public long heapLimitBytes() {
        return Long.MAX_VALUE;
    }

    @Override
    public boolean isHeapFull() {
        return false;
    }

    @Override
    public void answer(RequestId requestId, Reply reply) {
        throw new AssertionError("not expected: " + reply);
    }

    @Override
    public void renumber(RequestId requestId) {
        throw new AssertionError("not expected: " + requestId);
    }

    @Override
    public void delayed(RequestId requestId, String reader) {}

    @Override
    public void reportSlowReader(Name name, String reader) {}

    @Override
    public Reply read(ClientCall call) {
        throw new AssertionError("not expected: " + call);
    }

    @Override
    public void administer(RequestId requestId, Request.Administer request) {
        throw new AssertionError("not expected: " + request);
    }

    @Override
    public boolean isElected() {
        return true;
    }

    @Override
    public boolean hasLease() {
        return true;
    }

    @Override
    public boolean ledAt(long sinceNanos) {
        return true;
    }

    @Override
    public void confirm() {
        throw new AssertionError("not expected: it leads for sure");
    }
}
