/**
 * The tables of the replicated state: nodes with their locks, sessions and handles.
 *
 * <p>Entries are immutable values, and indexes are derived from them. Client operations are implemented in {@code cell} and its
 * subpackages, and no other code modifies the tables.
 */
@NullMarked
package io.lockservice.cell.table;

import org.jspecify.annotations.NullMarked;
