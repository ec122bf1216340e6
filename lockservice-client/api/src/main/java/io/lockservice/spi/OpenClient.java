package io.lockservice.spi;

import java.util.List;
import java.util.concurrent.CompletionStage;

/** What a test kit needs to inject faults into a client that another class loader may have loaded. */
public interface OpenClient {
    /** Runs a task on the client's event loop. */
    void execute(Runnable task);

    /** Returns the ids of the client's sessions. */
    List<String> sessions();

    /** Asks the cell about each session, so that the client learns which of them have expired. */
    CompletionStage<?> checkSessions();
}
