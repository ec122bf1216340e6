/** The command {@code lockctl certs}. The code that creates certificates is in {@code client.certs}. */
@NullMarked
package io.lockservice.client.cli.certs;

import org.jspecify.annotations.NullMarked;
