package io.lockservice.client.service;

import io.vertx.core.Future;

/** Something that lasts until the program or the service ends it, such as a lock or a watch. */
interface Resource {
    /** Ends it, on the loop. A second call does no harm. Completes when the cell has nothing of it, or has not answered in time. */
    Future<Void> end();
}
