/**
 * What all parts of the client share: which failures are final, how they are retried and logged, and how closing waits. Not for
 * programs: this package and those below it may change in every version.
 */
@NullMarked
package io.lockservice.client.internal;

import org.jspecify.annotations.NullMarked;
