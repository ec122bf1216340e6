/** The earlier versions of files, and rollbacks to them. */
@NullMarked
package io.lockservice.client.history;

import org.jspecify.annotations.NullMarked;
