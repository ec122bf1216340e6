package io.lockservice.server.storage.journal;

/**
 * The position of an intact batch in a segment.
 *
 * @param offset the offset of its head from the start of the file, in bytes
 * @param sequence its sequence number
 * @param kind {@link BatchFraming#RECORDS} or {@link BatchFraming#SEAL}
 * @param payloadBytes the length of its records
 */
record BatchFrame(int offset, long sequence, int kind, int payloadBytes) {
    /** The offset of its first record. */
    int payloadOffset() {
        return offset + BatchFraming.HEAD_BYTES;
    }

    /** The offset after its last record. */
    int payloadEnd() {
        return payloadOffset() + payloadBytes;
    }

    /** The offset of the next batch. */
    int end() {
        return offset + BatchFraming.frameBytes(payloadBytes);
    }
}
