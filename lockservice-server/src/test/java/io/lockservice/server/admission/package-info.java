/** Tests of the door that all ports share. */
@NullMarked
package io.lockservice.server.admission;

import org.jspecify.annotations.NullMarked;
