/**
 * Preserves how the commands of released versions behave. Replaying an existing log depends on this behaviour, so treat it as part of the
 * log format: never change it, and do not extend this package to handle new kinds of requests.
 */
@NullMarked
package io.lockservice.cell.compat;

import org.jspecify.annotations.NullMarked;
