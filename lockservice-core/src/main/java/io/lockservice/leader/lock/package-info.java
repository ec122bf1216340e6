/** The timers of lock queues and lock-delays (Burrows, section 2.4). */
@NullMarked
package io.lockservice.leader.lock;

import org.jspecify.annotations.NullMarked;
