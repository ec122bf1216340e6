/** Tests of the collections. */
@NullMarked
package io.lockservice.collect;

import org.jspecify.annotations.NullMarked;
