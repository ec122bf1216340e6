package io.lockservice.api;

/**
 * A reply, together with the revision, epoch and replica ids that go into its HTTP headers.
 *
 * @param reply the reply
 * @param revision the cell's revision that the reply reflects
 * @param epoch the cell's epoch
 * @param replica id of the replica whose state the reply shows
 * @param leader replica id of the leader, or 0 if unknown
 */
public record Answer(Reply reply, long revision, long epoch, int replica, int leader) {
    /** Returns a copy of this answer with another reply. */
    public Answer saying(Reply other) {
        return new Answer(other, revision, epoch, replica, leader);
    }
}
