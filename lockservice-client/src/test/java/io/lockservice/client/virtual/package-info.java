/** A cell for tests, made of the production replica and HTTP resources. It runs in one thread on virtual time, the same way each time. */
@NullMarked
package io.lockservice.client.virtual;

import org.jspecify.annotations.NullMarked;
