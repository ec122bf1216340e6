package io.lockservice.gateway;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Request;
import io.lockservice.api.codec.MeasuredCall;
import io.lockservice.share.FairLimiter;
import io.lockservice.share.Tenant;
import org.jspecify.annotations.Nullable;

/** Limits the open calls of a replica, in number and in size, and gives each tenant its share. */
public final class OpenCallLimiter {
    /** Maximum size of all open calls, however large the heap is. */
    static final long MAX_OPEN_BYTES = 64L << 20;

    private final FairLimiter calls;

    /** Keep-alives have a separate limit, so that no session expires because of other calls. */
    private final FairLimiter keepAlives;

    private final FairLimiter bytes = new FairLimiter(MAX_OPEN_BYTES);

    /**
     * What an open call has taken.
     *
     * @param call the call as it goes to the leader
     */
    record Place(MeasuredCall call, FairLimiter.Part count, FairLimiter.Part size) {
        void giveBack() {
            count.giveAll();
            size.giveAll();
        }
    }

    OpenCallLimiter(int maxCalls) {
        calls = new FairLimiter(maxCalls);
        keepAlives = new FairLimiter(maxCalls);
    }

    /** Limits the total size of open calls to {@code mostBytes}, and at most {@link #MAX_OPEN_BYTES}. */
    void limit(long mostBytes) {
        bytes.limit(Math.min(MAX_OPEN_BYTES, mostBytes));
    }

    /** The open calls, without keep-alives. */
    public FairLimiter calls() {
        return calls;
    }

    /** The open keep-alives. */
    public FairLimiter keepAlives() {
        return keepAlives;
    }

    /** Takes a place for a call. Returns null if its tenant may have no more. */
    @Nullable
    Place admit(MeasuredCall measured) {
        ClientCall call = measured.call();
        Tenant tenant = Tenant.of(call);
        FairLimiter.Part size = bytes.part(tenant);
        if (call.request() instanceof Request.KeepAlive keepAlive) {
            FairLimiter.Part count = keepAlives.part(tenant);
            if (!count.take(1, true)) {
                return null;
            }
            return new Place(
                    count.isOfReserve() ? MeasuredCall.of(withoutWait(call, keepAlive)) : measured, count, size);
        }

        FairLimiter.Part count = calls.part(tenant);
        boolean givesBack = measured.footprint().onlyFrees();
        if (count.take(1, givesBack) && size.take(measured.bytes(), givesBack)) {
            return new Place(measured, count, size);
        }
        count.giveAll();
        return null;
    }

    /** It renews the lease as well, and leaves the reserve at once. So a replica keeps more sessions than can wait at it. */
    private static ClientCall withoutWait(ClientCall call, Request.KeepAlive keepAlive) {
        Request atOnce = new Request.KeepAlive(keepAlive.session(), 0, keepAlive.ack());
        return new ClientCall(
                atOnce, call.principal(), call.session(), null, call.sequencer(), null, call.actor(), call.trace());
    }
}
