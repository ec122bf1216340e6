package io.lockservice.client.transport;

import io.vertx.core.Future;
import java.util.function.Consumer;

/**
 * Receives the interim replies of a call, which only a channel has.
 *
 * @param replies gets them in order, before the answer
 * @param end completes when nobody waits for the call any more. The transport then ends it at the replica
 *
 * @hidden
 */
public record Push(Consumer<Response> replies, Future<?> end) {}
