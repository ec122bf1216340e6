/** Starts lockservice and uses it with its Java client. Nothing here measures. */
@NullMarked
package io.lockservice.comparison.lockservice;

import org.jspecify.annotations.NullMarked;
