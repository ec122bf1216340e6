/** The client's side of a scheduled job, which {@code LockService} and {@code lockctl} share. Applications must not use this package. */
@NullMarked
package io.lockservice.client.internal.job;

import org.jspecify.annotations.NullMarked;
