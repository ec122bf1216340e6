/** Tests of shares and turns. */
@NullMarked
package io.lockservice.share;

import org.jspecify.annotations.NullMarked;
