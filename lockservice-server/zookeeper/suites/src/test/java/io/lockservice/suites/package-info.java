/**
 * Runs the test suites of Curator and kazoo against cells.
 *
 * <p>Their tests change system properties and other global state, so each class runs in a process of its own, called a worker. The cells
 * all run in the JVM of {@link io.lockservice.suites.SuitesTest}, which loads and compiles the server only once. A worker asks for them
 * in lines of text, which {@link io.lockservice.suites.Worker} describes.
 */
@NullMarked
package io.lockservice.suites;

import org.jspecify.annotations.NullMarked;
