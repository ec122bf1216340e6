/** An example: one of several programs writes to a SQL database, which refuses former primaries. */
@NullMarked
package io.lockservice.example.primary;

import org.jspecify.annotations.NullMarked;
