/** Compares what the registry shows with the truth, while real processes are killed and paused. */
@NullMarked
package io.lockservice.client.evidence;

import org.jspecify.annotations.NullMarked;
