package io.lockservice.transfer;

import io.lockservice.log.CheckpointName;
import io.lockservice.log.Chunk;
import org.jspecify.annotations.Nullable;

/**
 * Fetches a checkpoint that a peer has offered. It requests one chunk at a time and stores
 * each before it requests the next. If the sender stops responding, the transfer ends, and any peer may offer a
 * checkpoint. The chunks stored so far are kept and used if the same checkpoint is offered again.
 */
public final class SnapshotReceiver {
    /** Number of unanswered requests after which the transfer from a sender ends. */
    private static final int TRIES = 3;

    /** Pause after a disk error or a corrupt checkpoint, before the next transfer may start. */
    private static final long PAUSE_NANOS = 2_000_000_000L;

    private final TransferHost host;
    private final long retryNanos;
    private @Nullable CheckpointName name;
    private int sender;
    private long offset;
    private boolean waitingForDisk;
    private int tries;
    private long askedNanos;
    private boolean paused;
    private long pausedNanos;
    private @Nullable CheckpointName leadersOffer;
    private int leader;
    private long leadersOfferNanos;

    /** No transfer is in progress at first. An unanswered request is retried after {@code retryMs}. */
    public SnapshotReceiver(TransferHost host, long retryMs) {
        this.host = host;
        this.retryNanos = retryMs * 1_000_000;
    }

    /** Whether a checkpoint is being fetched. */
    public boolean isUnderWay() {
        return name != null;
    }

    /** Whether {@link #tick} may have something to do soon. */
    public boolean isBusy() {
        return name != null || leadersOffer != null;
    }

    /**
     * {@code from} offers a checkpoint. To spare the leader, its offer is used only if no other peer offers one or
     * sends the missing log entries within two retry intervals.
     */
    public void offered(int from, CheckpointName offer, boolean isLeader, long chosenSlot, long nowNanos) {
        if (offer.slot() <= chosenSlot || offer.lengthBytes() == 0 || isPaused(nowNanos) || waitingForDisk) {
            return;
        }
        if (name != null && from != sender) {
            return;
        }
        if (name == null && isLeader && leadersOffer == null) {
            leadersOffer = offer;
            leader = from;
            leadersOfferNanos = nowNanos;
            host.askFollower();
        } else if (name == null && isLeader) {
            leadersOffer = offer;
        } else {
            begin(from, offer, nowNanos);
        }
    }

    private boolean isPaused(long nowNanos) {
        return paused && nowNanos - pausedNanos < PAUSE_NANOS;
    }

    private void begin(int from, CheckpointName offer, long nowNanos) {
        leadersOffer = null;
        paused = false;
        sender = from;
        name = offer;
        offset = 0;
        tries = 0;
        askDisk(nowNanos);
        host.resumeTransfer(offer);
    }

    private void askDisk(long nowNanos) {
        waitingForDisk = true;
        askedNanos = nowNanos;
    }

    /** The first {@code endOffset} bytes of {@code stored} are on this replica's disk. */
    public void stored(CheckpointName stored, long endOffset, long nowNanos) {
        if (!stored.equals(name) || !waitingForDisk) {
            return;
        }
        waitingForDisk = false;
        offset = endOffset;
        tries = 0;
        if (offset == stored.lengthBytes()) {
            askDisk(nowNanos);
            host.installCheckpoint(stored);
        } else {
            fetch(stored, nowNanos);
        }
    }

    private void fetch(CheckpointName wanted, long nowNanos) {
        tries = host.lines().isBusy(sender) ? 1 : tries + 1;
        askedNanos = nowNanos;
        host.send(sender, new TransferMessage.Fetch(wanted, offset));
    }

    /** A chunk arrived. It is ignored unless it is the one that was requested last. */
    public void fetched(Chunk chunk, long nowNanos) {
        boolean fits = chunk.name().equals(name) && !waitingForDisk && chunk.offset() == offset;
        if (fits
                && chunk.bytes().length > 0
                && chunk.endOffset() <= chunk.name().lengthBytes()) {
            askDisk(nowNanos);
            host.storeChunk(chunk);
        }
    }

    /** The checkpoint {@code ended} was installed. */
    public void ended(CheckpointName ended) {
        if (ended.equals(name)) {
            name = null;
            waitingForDisk = false;
        }
    }

    /** The checkpoint {@code failed} could not be stored, or is corrupt. */
    public void failed(CheckpointName failed, long nowNanos) {
        if (failed.equals(name)) {
            ended(failed);
            paused = true;
            pausedNanos = nowNanos;
        }
    }

    /**
     * Retries a request, ends the transfer, or uses the leader's offer. {@code chosenSlot} is the end of this replica's
     * chosen prefix.
     */
    public void tick(long chosenSlot, long nowNanos) {
        CheckpointName wanted = name;
        CheckpointName offer = leadersOffer;
        if (wanted != null && !waitingForDisk) {
            if (wanted.slot() <= chosenSlot
                    || (tries >= TRIES && isLate(nowNanos) && !host.lines().isBusy(sender))) {
                name = null;
            } else if (isLate(nowNanos)) {
                fetch(wanted, nowNanos);
            }
        } else if (offer != null && nowNanos - leadersOfferNanos >= 2 * retryNanos) {
            leadersOffer = null;
            if (wanted == null && offer.slot() > chosenSlot) {
                begin(leader, offer, nowNanos);
            }
        }
    }

    private boolean isLate(long nowNanos) {
        return nowNanos - askedNanos >= retryNanos + host.lines().delayNanos(sender);
    }
}
