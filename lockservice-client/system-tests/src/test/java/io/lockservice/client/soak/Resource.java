package io.lockservice.client.soak;

/** What must not keep growing. */
enum Resource {
    HEAP("live heap", 256 << 10, true),
    DIRECT("direct memory", 256 << 10, true),
    THREADS("threads", 2, false),
    DESCRIPTORS("descriptors", 2, false),
    SERIES("series of metrics", 2, false),
    DISK("disk", 4 << 20, true);

    final String label;

    /** A rise up to this much is noise. */
    final long tolerance;

    final boolean isBytes;

    Resource(String label, long tolerance, boolean isBytes) {
        this.label = label;
        this.tolerance = tolerance;
        this.isBytes = isBytes;
    }
}
