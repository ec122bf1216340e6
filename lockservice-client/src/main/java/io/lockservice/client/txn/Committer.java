package io.lockservice.client.txn;

import io.lockservice.client.Pending;
import io.lockservice.client.Session;

/**
 * Commits transactions that have steps for which the client must do more than send them. So this package need not know locks.
 *
 * @hidden
 */
public interface Committer {
    /** Commits the whole transaction. */
    Pending<TransactionResult> commit(Transaction transaction, Session session);
}
