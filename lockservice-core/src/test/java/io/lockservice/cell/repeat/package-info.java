/** Tests of the outcomes that are kept. */
@NullMarked
package io.lockservice.cell.repeat;

import org.jspecify.annotations.NullMarked;
