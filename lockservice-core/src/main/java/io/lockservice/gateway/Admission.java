package io.lockservice.gateway;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Request;
import io.lockservice.share.Party;
import io.lockservice.share.Returns;
import io.lockservice.share.Shares;
import org.jspecify.annotations.Nullable;

/** Limits the open calls of a replica, in number and in size, and gives each party its share. */
public final class Admission {
    /** Maximum size of all open calls, however large the heap is. */
    static final long MAX_OPEN_BYTES = 64L << 20;

    private final Shares calls;

    /** Keep-alives have a separate limit, so that no session expires because of other calls. */
    private final Shares keepAlives;

    private final Shares bytes = new Shares(MAX_OPEN_BYTES);

    /**
     * What an open call has taken.
     *
     * @param call the call as it goes to the leader
     */
    record Place(ClientCall call, Shares.Part count, Shares.Part size) {
        void giveBack() {
            count.giveAll();
            size.giveAll();
        }
    }

    Admission(int maxCalls) {
        calls = new Shares(maxCalls);
        keepAlives = new Shares(maxCalls);
    }

    /** Limits the total size of open calls to {@code mostBytes}, and at most {@link #MAX_OPEN_BYTES}. */
    void limit(long mostBytes) {
        bytes.limit(Math.min(MAX_OPEN_BYTES, mostBytes));
    }

    /** The open calls, without keep-alives. */
    public Shares calls() {
        return calls;
    }

    /** The open keep-alives. */
    public Shares keepAlives() {
        return keepAlives;
    }

    /** Takes a place for a call of {@code callBytes}. Returns null if its party may have no more. */
    @Nullable
    Place admit(ClientCall call, long callBytes) {
        Party party = Party.of(call);
        Shares.Part size = bytes.part(party);
        if (call.request() instanceof Request.KeepAlive keepAlive) {
            Shares.Part count = keepAlives.part(party);
            if (!count.take(1, true)) {
                return null;
            }
            return new Place(count.isOfReserve() ? withoutWait(call, keepAlive) : call, count, size);
        }
        boolean givesBack = Returns.is(call.request());
        Shares.Part count = calls.part(party);
        if (count.take(1, givesBack) && size.take(callBytes, givesBack)) {
            return new Place(call, count, size);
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
