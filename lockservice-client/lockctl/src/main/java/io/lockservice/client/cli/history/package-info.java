/**
 * The {@code lockctl} commands for earlier versions of files: {@code history}, {@code diff} and {@code rollback}. {@code cat} also uses
 * this package to print an earlier version.
 */
@NullMarked
package io.lockservice.client.cli.history;

import org.jspecify.annotations.NullMarked;
