/** Tests of transactions. */
@NullMarked
package io.lockservice.client.txn;

import org.jspecify.annotations.NullMarked;
