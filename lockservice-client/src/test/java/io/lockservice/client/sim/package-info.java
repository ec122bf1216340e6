/**
 * Drives the recipes of the client through bad moments, on virtual time. A {@link io.lockservice.client.moments.Run} follows from
 * one seed: programs with production clients use a production replica behind the production HTTP resources.
 */
@NullMarked
package io.lockservice.client.moments;

import org.jspecify.annotations.NullMarked;
