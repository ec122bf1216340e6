/** An example: settings that every instance reads from memory, and that are never out of date. */
@NullMarked
package io.lockservice.example.settings;

import org.jspecify.annotations.NullMarked;
