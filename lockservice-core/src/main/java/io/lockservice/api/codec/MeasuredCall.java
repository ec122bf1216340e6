package io.lockservice.api.codec;

import io.lockservice.api.ClientCall;
import io.lockservice.request.Footprint;
import io.lockservice.wire.WireWriter;

/**
 * A call with the facts that the gateway and several checks of the leader need. A replica computes them once, when the call arrives.
 *
 * @param call the call
 * @param footprint what its request reads and may change
 * @param bytes see {@link #lengthOf}
 */
public record MeasuredCall(ClientCall call, Footprint footprint, int bytes) {
    /** Measures a call. */
    public static MeasuredCall of(ClientCall call) {
        return new MeasuredCall(call, Footprint.of(call.request()), lengthOf(call));
    }

    /** The encoded length of a call in bytes. It also serves as an estimate of the heap that the call uses until it is answered. */
    public static int lengthOf(ClientCall call) {
        WireWriter measuring = WireWriter.measuring();
        RequestCodec.write(measuring, call);
        return measuring.length();
    }
}
