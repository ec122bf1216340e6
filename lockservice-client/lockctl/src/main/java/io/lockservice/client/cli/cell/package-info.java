/**
 * The {@code lockctl} commands that administer the cell: status, members, leadership, backups, benchmarks, certificates and tokens.
 *
 * <p>Commands for what the cell stores have their own packages. The code that creates certificates is in {@code client.certs}.
 */
@NullMarked
package io.lockservice.client.cli.cell;

import org.jspecify.annotations.NullMarked;
