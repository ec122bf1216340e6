/** Opens a new session whenever the old one ends, for recipes that outlive their sessions. This package is internal. */
@NullMarked
package io.lockservice.client.internal.session;

import org.jspecify.annotations.NullMarked;
