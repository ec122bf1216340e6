/**
 * The command line tool {@code lockctl}. Needs picocli, which the runnable jar contains.
 *
 * <p>Commands are in the packages below, by topic. This package has the entry point, the handling of arguments and signals, the list of
 * commands, and the command for shell completion.
 */
@NullMarked
package io.lockservice.client.cli;

import org.jspecify.annotations.NullMarked;
