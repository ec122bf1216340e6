/** Tests which types the library offers, and keeps for released programs. */
@NullMarked
package io.lockservice.client.released;

import org.jspecify.annotations.NullMarked;
