package io.lockservice.client.coordination;

import io.vertx.core.buffer.Buffer;

/**
 * A member of a group.
 *
 * <p>Do not compare its token with that of a lock.
 *
 * @param id the member's id, unique in the group
 * @param data what the member published about itself
 * @param token distinguishes this member from earlier ones with the same id, whose tokens are smaller
 */
public record Member(String id, Buffer data, long token) {}
