/** Rules that decide what the commands of released versions do. They are part of the format of the log: never change them, and add no case for a new request. */
@NullMarked
package io.lockservice.cell.compat;

import org.jspecify.annotations.NullMarked;
