/** Starts lockservice for the comparison, and calls it with its Java client. The measuring is done elsewhere. */
@NullMarked
package io.lockservice.comparison.lockservice;

import org.jspecify.annotations.NullMarked;
