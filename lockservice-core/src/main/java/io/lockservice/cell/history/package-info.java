/** Stores the earlier versions of files, decides which ones to drop, and finds what a name held at a past moment. */
@NullMarked
package io.lockservice.cell.history;

import org.jspecify.annotations.NullMarked;
