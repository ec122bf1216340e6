package io.lockservice.client.transport;

import io.vertx.core.Future;
import java.util.function.Consumer;

/**
 * What passes between a call and its transport before the answer.
 *
 * @param replies gets the interim replies in order. Only a channel has them
 * @param end fails when nobody waits for the call any more. The transport then ends it at the replica
 * @param progress runs on any thread when a part of the answer has arrived
 *
 * @hidden
 */
public record Push(Consumer<Response> replies, Future<?> end, Runnable progress) {}
