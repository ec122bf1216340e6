package io.lockservice.api.codec;

import io.lockservice.api.ClientCall;
import io.lockservice.wire.WireWriter;

/** Measures calls without encoding them. Not thread-safe. */
public final class CallLengths {
    private final WireWriter measuringWriter = WireWriter.measuring();

    /** The encoded length of a call in bytes. An open call uses about as much heap. */
    public int of(ClientCall call) {
        measuringWriter.clear();
        RequestCodec.write(measuringWriter, call);
        return measuringWriter.length();
    }
}
