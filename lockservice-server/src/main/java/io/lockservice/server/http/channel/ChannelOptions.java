package io.lockservice.server.http.channel;

/**
 * The optional messages and fields that a client has asked for when it opened its channel.
 *
 * @param acceptsDrain whether the client understands the message {@code drain}
 * @param acceptsCommonHeaders whether the client understands the field {@code common} in replies
 * @param acceptsBinaryChunks whether the client understands a {@link BinaryChunk}
 */
public record ChannelOptions(boolean acceptsDrain, boolean acceptsCommonHeaders, boolean acceptsBinaryChunks) {}
