/**
 * Helpers that all parts of the client share, to classify, retry and log failures, and to wait while closing. This package and its
 * subpackages are internal, and may change in any release.
 */
@NullMarked
package io.lockservice.client.internal;

import org.jspecify.annotations.NullMarked;
