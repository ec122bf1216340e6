/** Collections that allocate less than those of the JDK, for the tables that every call enters and leaves. */
@NullMarked
package io.lockservice.collect;

import org.jspecify.annotations.NullMarked;
