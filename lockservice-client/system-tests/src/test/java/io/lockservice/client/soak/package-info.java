/** A secured cell that serves for hours, while its answers and its use of resources are checked. Begin with {@code Soak}. */
@NullMarked
package io.lockservice.client.soak;

import org.jspecify.annotations.NullMarked;
