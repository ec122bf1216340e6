package io.lockservice.comparison.load;

import java.util.concurrent.CompletionStage;

/** What a client does again and again. */
public interface Operation {
    /** Begins the operation. It may also be over when this returns. */
    CompletionStage<?> begin(Participant participant) throws Exception;
}
