package io.lockservice.server.sockets;

import io.netty.handler.ssl.SslContext;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * TLS on a port.
 *
 * @param context has the current certificates. A socket loop asks it for each handshake
 * @param toPlainText the reply to a client that sends text without TLS
 * @param mostHandshakes how many connections may be in their handshake or wait for it. A port counts a connection only afterwards
 * @param joinsWrites whether several writes may share a TLS record
 * @param onFailure runs on the replica's loop if a handshake fails. It gets the client's address, and what is wrong. That is empty if the
 *     client has not used TLS at all
 */
public record PortTls(
        Supplier<SslContext> context,
        String toPlainText,
        int mostHandshakes,
        boolean joinsWrites,
        BiConsumer<String, String> onFailure) {}
