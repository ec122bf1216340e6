/**
 * Executes the commands that change nodes, locks and sessions. Once a command has shipped in a release, its result must never change, not
 * even the text of a refusal: replicas of different versions must reach the same state.
 */
@NullMarked
package io.lockservice.cell.write;

import org.jspecify.annotations.NullMarked;
