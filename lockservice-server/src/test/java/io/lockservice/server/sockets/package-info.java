/** Tests of the socket loops. */
@NullMarked
package io.lockservice.server.sockets;

import org.jspecify.annotations.NullMarked;
