/**
 * Distributed locks, leader election, files and service discovery for any Java application. Start with {@link io.lockservice.LockService}.
 */
@NullMarked
package io.lockservice;

import org.jspecify.annotations.NullMarked;
