package io.lockservice.settings;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/** Adds up all that a member of a cell of three may keep with the default settings. */
final class MemoryBudgetTest {
    private static final long MIB = 1 << 20;

    /** What -Xmx256m gives with the collector that counts least of it. */
    private static final long SMALLEST = 227 * MIB;

    /** An idle member takes 9 MiB, by {@code jcmd PID GC.class_histogram}. The rest is for buffers of journal and checkpoints. */
    private static final long PROCESS = 15 * MIB;

    private static final long PARSED_ACLS = 6 * MIB;
    private static final long ONE_REPLY_AT_WORK = 4 * MIB;
    private static final long MESSAGES_TO_ONE_PEER = 3 * Settings.DEFAULT.get(Setting.BUS_WINDOW_BYTES);

    /** A cell that runs with such a heap must still have room for its data and clients after an upgrade. */
    @Test
    void smallHeapsKeepTheirReleasedLimits() {
        assertTrue(new MemoryBudget(64 * MIB).stateBytes() >= 8 * MIB);
        assertTrue(new MemoryBudget(128 * MIB).stateBytes() >= 16 * MIB);
        assertTrue(new MemoryBudget(128 * MIB).connections() >= 682);
        assertTrue(new MemoryBudget(256 * MIB).stateBytes() >= 80 * MIB);
        assertTrue(new MemoryBudget(256 * MIB).connections() >= 3_413);
    }

    /** The manual says that a full state leaves 3/32 of the heap for connections and keep-alives. */
    @Test
    void everyHeapHasRoomForAFullStateOrForAllClients() {
        for (long heap = SMALLEST; heap < 1L << 40; heap += heap / 100) {
            MemoryBudget parts = new MemoryBudget(heap);
            long most = Math.max(ofLeader(parts), ofFollower(parts));
            assertFits(most - ofClients(parts) + heap * 3 / 32, heap);
            assertFits(most - withReserve(parts.stateBytes()) / 2, heap);
        }
    }

    /** A follower that reads the checkpoint of a peer still has its own state. This sum leaves out its clients. */
    @Test
    void theSmallestHeapAlsoHasRoomForASecondState() {
        for (long heap = SMALLEST; heap <= 256 * MIB; heap += MIB) {
            MemoryBudget parts = new MemoryBudget(heap);
            long checkpointNode = heap / 64;
            long fetching = MESSAGES_TO_ONE_PEER + 3 * checkpointNode;
            assertFits(PROCESS + PARSED_ACLS + fetching + 2 * withReserve(parts.stateBytes()), heap);
        }
    }

    @Test
    void aLargeHeapHasNearlyHalfForTheStateAndRoomForAllConnections() {
        MemoryBudget parts = new MemoryBudget(2_048 * MIB);
        assertTrue(parts.stateBytes() > 950 * MIB);
        assertTrue(new MemoryBudget(640 * MIB).connections() >= Settings.DEFAULT.getInt(Setting.HTTP_MAX_CONNECTIONS));
    }

    /** G1 keeps a tenth of the heap free. */
    private static void assertFits(long bytes, long heap) {
        assertTrue(bytes <= heap - heap / 10, () -> bytes / MIB + " MiB in a heap of " + heap / MIB);
    }

    private static long ofLeader(MemoryBudget parts) {
        long state = parts.stateBytes();
        long proposedWrites = state / 8;
        long waitingWrites = MemoryBudget.bufferBytes(state);
        return ofEveryMember(parts)
                + proposedWrites
                + waitingWrites
                + MemoryBudget.copyBytes(state)
                + 2 * MESSAGES_TO_ONE_PEER;
    }

    private static long ofFollower(MemoryBudget parts) {
        long logAhead = MemoryBudget.bufferBytes(parts.stateBytes());
        return ofEveryMember(parts) + logAhead + MESSAGES_TO_ONE_PEER;
    }

    private static long ofEveryMember(MemoryBudget parts) {
        long state = parts.stateBytes();
        // The newest entries are both kept for peers and waiting for the disk.
        long log = Math.max(MemoryBudget.bufferBytes(state), MemoryBudget.unsyncedBytes(state));
        long lists = MemoryBudget.bufferBytes(state);
        long core = withReserve(state) + log + lists + MemoryBudget.callBytes(state);
        long http = 2 * parts.bodyBytes()
                + 2 * parts.replyBytes()
                + parts.headBytes()
                + parts.channelRequestBytes()
                + parts.encodedServicesBytes()
                + 2 * parts.statusHistoryBytes()
                + ofClients(parts);
        return PROCESS + PARSED_ACLS + ONE_REPLY_AT_WORK + core + http;
    }

    private static long ofClients(MemoryBudget parts) {
        return parts.channelKeepAliveBytes() + (long) parts.connections() * MemoryBudget.CONNECTION_BYTES;
    }

    private static long withReserve(long state) {
        return state + state / 8;
    }
}
