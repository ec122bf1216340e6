/** Tests which types the library offers to applications, and the names of their methods. */
@NullMarked
package io.lockservice.client.released;

import org.jspecify.annotations.NullMarked;
