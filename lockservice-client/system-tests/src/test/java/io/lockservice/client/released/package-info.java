/** Tests that programs of the previous release keep working. */
@NullMarked
package io.lockservice.client.released;

import org.jspecify.annotations.NullMarked;
