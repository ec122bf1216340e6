package io.lockservice.leader.admission;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Request;
import io.lockservice.api.TraceId;
import io.lockservice.api.TracedNote;
import java.util.List;

/** Adds its trace to a request for a lock, so that an operator who looks at the lock later can find it. */
final class LockTraces {
    private LockTraces() {}

    /** The call as it goes into the log. It is the same call unless it belongs to a trace and acquires locks. */
    @SuppressWarnings("ReferenceEquality") // An unchanged request is the same object.
    static ClientCall noted(ClientCall call) {
        TraceId trace = call.trace();
        Request request = trace == null ? call.request() : noted(call.request(), trace);
        return request == call.request()
                ? call
                : new ClientCall(
                        request,
                        call.principal(),
                        call.session(),
                        call.idempotency(),
                        call.sequencer(),
                        call.handle(),
                        call.actor(),
                        null,
                        call.filesView());
    }

    private static Request noted(Request request, TraceId trace) {
        if (request instanceof Request.Acquire acquire) {
            return acquire.withNote(new TracedNote(acquire.note(), trace).toString());
        } else if (request instanceof Request.Transaction all) {
            return new Request.Transaction(all.guards(), noted(all.then(), trace), noted(all.otherwise(), trace));
        }
        return request;
    }

    private static List<Request> noted(List<Request> requests, TraceId trace) {
        return requests.stream().map(each -> noted(each, trace)).toList();
    }
}
