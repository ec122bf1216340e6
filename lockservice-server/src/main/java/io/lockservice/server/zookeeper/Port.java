package io.lockservice.server.zookeeper;

import io.lockservice.server.driver.LoopThrottler;
import io.lockservice.server.driver.ReplicaCalls;
import io.lockservice.share.FairLimiter;
import io.lockservice.share.ReplyMemory;
import io.vertx.core.Vertx;

/**
 * What all connections of the port share.
 *
 * @param requests the room for requests that are not answered yet
 * @param turns spreads the reading of lists of children, counted in names
 * @param listings the room for long lists of children while they are read
 * @param replies the room for what clients have not read yet
 * @param mostFrameBytes the length of the longest request
 * @param mostParts how many parts a multi may have
 */
record Port(
        Vertx vertx,
        ReplicaCalls replica,
        Znodes znodes,
        Watches watches,
        Notifier notifier,
        FairLimiter requests,
        LoopThrottler turns,
        FairLimiter listings,
        ReplyMemory replies,
        int mostFrameBytes,
        int mostParts,
        Traffic traffic) {}
