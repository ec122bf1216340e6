package io.lockservice.server.http.channel;

/** Why a channel is closed (RFC 6455, section 7.4.1). */
final class CloseCode {
    /** The replica is stopping, or the client has to authenticate again. */
    static final int GOING_AWAY = 1001;

    /** The client violated the protocol. */
    static final int POLICY = 1008;

    /** An internal error in the replica. */
    static final int INTERNAL = 1011;

    private CloseCode() {}
}
