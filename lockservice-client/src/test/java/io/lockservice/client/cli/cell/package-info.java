/** Tests of the commands about the cell. */
@NullMarked
package io.lockservice.client.cli.cell;

import org.jspecify.annotations.NullMarked;
