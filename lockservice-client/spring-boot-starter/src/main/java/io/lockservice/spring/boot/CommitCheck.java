package io.lockservice.spring.boot;

import io.lockservice.Hold;
import io.lockservice.client.service.ServiceParts;
import io.lockservice.spi.Current;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Fails the commit of a transaction that began under {@link io.lockservice.Locked} or {@link io.lockservice.Once}, if the lock has been
 * lost. {@link TransactionLocks} does the same for a lock that is acquired after the transaction has begun.
 */
final class CommitCheck implements TransactionExecutionListener {
    private CommitCheck() {}

    static void addTo(AbstractPlatformTransactionManager manager) {
        // The application may have set an immutable collection.
        List<TransactionExecutionListener> listeners = new ArrayList<>(manager.getTransactionExecutionListeners());
        listeners.add(new CommitCheck());
        manager.setTransactionExecutionListeners(listeners);
    }

    @Override
    public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
        if (failure == null && Current.HOLDS.isBound() && TransactionSynchronizationManager.isSynchronizationActive()) {
            List<Hold> holds = Current.HOLDS.get();
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void beforeCommit(boolean readOnly) {
                    holds.forEach(ServiceParts::verifyBeforeCommit);
                }
            });
        }
    }
}
