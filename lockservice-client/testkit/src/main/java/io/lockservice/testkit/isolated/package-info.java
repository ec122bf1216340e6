/** The part of the test kit that runs in an isolated class loader. Only these classes may use the client and the server. */
@NullMarked
package io.lockservice.testkit.isolated;

import org.jspecify.annotations.NullMarked;
