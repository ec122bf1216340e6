package io.lockservice.transfer;

import java.util.List;

/**
 * Tells a follower that this replica lags, so that its {@link SnapshotDonor} can offer a checkpoint. The replica goes on with the log
 * until an offer comes, so it loses nothing if none does.
 */
public final class SnapshotRequests {
    /** After a transfer the replica uses the log for this long. Otherwise one that is always slow would fetch again and again. */
    private static final long PAUSE_NANOS = 60_000_000_000L;

    /** One follower gets this many requests in a row, so that not all of them write a checkpoint at once. */
    private static final int FOR_ONE_FOLLOWER = 100;

    private final TransferHost host;
    private final long retryNanos;

    /** The number of requests since this replica began to lag. */
    private int asked;

    private long askedNanos;
    private boolean hasFetched;
    private long fetchedNanos;

    /** Asks four times within {@code retryMs}, because a donor offers its new checkpoint only in reply to a request. */
    public SnapshotRequests(TransferHost host, long retryMs) {
        this.host = host;
        this.retryNanos = retryMs * 1_000_000 / 4;
    }

    /** This replica lags at {@code chosenSlot}, and could use a checkpoint of one of the {@code followers}. */
    public void lags(List<Integer> followers, long chosenSlot, long nowNanos) {
        boolean isPaused = hasFetched && nowNanos - fetchedNanos < PAUSE_NANOS;
        if (!isPaused && !followers.isEmpty() && (asked == 0 || nowNanos - askedNanos >= retryNanos)) {
            askedNanos = nowNanos;
            int follower = followers.get(asked++ / FOR_ONE_FOLLOWER % followers.size());
            host.send(follower, new TransferMessage.Behind(chosenSlot));
        }
    }

    /** Whether this replica has asked for a checkpoint since it began to lag. */
    public boolean hasAsked() {
        return asked > 0;
    }

    /** This replica does not lag, or can use no checkpoint. */
    public void withdraw() {
        asked = 0;
    }

    /** A transfer has ended, with or without success. */
    public void fetched(long nowNanos) {
        withdraw();
        hasFetched = true;
        fetchedNanos = nowNanos;
    }
}
