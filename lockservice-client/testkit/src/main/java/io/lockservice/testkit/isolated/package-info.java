/** The classes that run in the kit's own class loader. Only they may use the client and the server. */
@NullMarked
package io.lockservice.testkit.isolated;

import org.jspecify.annotations.NullMarked;
