/**
 * Transactions: guards and steps that the cell applies in one revision, with typed results.
 *
 * <p>The steps that acquire and release locks are in {@code client.lock}, which uses this package.
 */
@NullMarked
package io.lockservice.client.txn;

import org.jspecify.annotations.NullMarked;
