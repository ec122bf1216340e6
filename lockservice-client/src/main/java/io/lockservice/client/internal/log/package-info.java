/** The log of the client. Not for programs. */
@NullMarked
package io.lockservice.client.internal.log;

import org.jspecify.annotations.NullMarked;
