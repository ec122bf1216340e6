/** {@code lockctl history}, {@code diff} and {@code rollback}, and what {@code cat} needs to print an earlier version. */
@NullMarked
package io.lockservice.client.cli.history;

import org.jspecify.annotations.NullMarked;
