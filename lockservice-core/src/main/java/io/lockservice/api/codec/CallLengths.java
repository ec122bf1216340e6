package io.lockservice.api.codec;

import io.lockservice.api.ClientCall;
import io.lockservice.wire.WireWriter;

/** Computes the encoded length of calls, without producing the bytes. Not thread-safe. */
public final class CallLengths {
    private final WireWriter measuringWriter = WireWriter.measuring();

    /** The encoded length of a call in bytes. It also serves as an estimate of the heap that the call uses until it is answered. */
    public int of(ClientCall call) {
        measuringWriter.clear();
        RequestCodec.write(measuringWriter, call);
        return measuringWriter.length();
    }
}
