/** An example: a manager sees which machines are alive and healthy, and replaces the others. */
@NullMarked
package io.lockservice.example.fleet;

import org.jspecify.annotations.NullMarked;
