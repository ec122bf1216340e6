/** Keeps a session for a recipe that outlives sessions. Not for programs. */
@NullMarked
package io.lockservice.client.internal.session;

import org.jspecify.annotations.NullMarked;
