package io.lockservice.client.coordination;

import io.vertx.core.buffer.Buffer;

/**
 * A member of a group.
 *
 * <p>A member's token is the instance number of its file. Do not compare it with the fencing token of a lock.
 *
 * @param id the member's id, unique in the group
 * @param data what the member published about itself
 * @param token distinguishes this member from earlier ones with the same id, whose tokens are smaller
 */
public record Member(String id, Buffer data, long token) {}
