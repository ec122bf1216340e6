@NullMarked
package io.lockservice.replica.line;

import org.jspecify.annotations.NullMarked;
