/** Executes the commands that change nodes, locks and sessions. A released command must keep its result, also the text of its refusals. */
@NullMarked
package io.lockservice.cell.write;

import org.jspecify.annotations.NullMarked;
