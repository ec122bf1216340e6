/**
 * Helpers that all parts of the client share, to classify, retry and log failures, and to wait while closing. Not for programs: this
 * package and those below it may change in every version.
 */
@NullMarked
package io.lockservice.client.internal;

import org.jspecify.annotations.NullMarked;
