package io.lockservice.server.http.resource.cell;

import io.lockservice.api.Problem;
import io.lockservice.server.driver.CheckpointStorage.Stored;
import io.vertx.core.Future;

/**
 * A form of the reply to {@link CheckpointDownload}. From its creation on it gives signs of life, because proxies, and this
 * server too, close a connection that is silent for long.
 */
interface BackupReply {
    /** Sends the file as fast as the client reads it. */
    Future<Void> send(Stored stored, String fileName);

    /** Ends the reply without the file, or without its rest. */
    void fail(Problem problem);

    /** Frees the timer and the file. */
    void close();
}
