package io.lockservice.server.http.exchange;

/** How much heap the HTTP server may use for its clients. Half of the heap is for the state, so these follow its size. */
public final class HeapParts {
    private static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();

    /** For the bodies and long headers of requests that are not answered yet. Reading a body takes up to twice its length. */
    public static final long BODY_BYTES = Math.min(64L << 20, HEAP_BYTES / 16);

    /** For replies that clients have not received yet. */
    public static final long REPLY_BYTES = Math.min(64L << 20, HEAP_BYTES / 16);

    /** For the open requests of all channels, without keep-alives. */
    public static final long CHANNEL_REQUEST_BYTES = HEAP_BYTES / 12;

    /** For the open keep-alives of all channels. */
    public static final long CHANNEL_KEEP_ALIVE_BYTES = HEAP_BYTES / 8;

    /** For the JSON of services that is kept for the next reply. */
    public static final long ENCODED_SERVICES_BYTES = Math.min(8L << 20, HEAP_BYTES / 64);

    /** A connection with an open request takes about 12 KiB, and all of them get a quarter of the heap. */
    public static final int CONNECTIONS = (int) Math.min(Integer.MAX_VALUE, HEAP_BYTES / 4 / (12 << 10));

    private HeapParts() {}
}
