/** Tests of the decisions of a start. */
@NullMarked
package io.lockservice.server.recovery;

import org.jspecify.annotations.NullMarked;
