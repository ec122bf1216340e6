/** Tests of the self-contained jar. */
@NullMarked
package io.lockservice.shaded;

import org.jspecify.annotations.NullMarked;
