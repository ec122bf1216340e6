/** Tests that programs of each release keep working. */
@NullMarked
package io.lockservice.client.released;

import org.jspecify.annotations.NullMarked;
