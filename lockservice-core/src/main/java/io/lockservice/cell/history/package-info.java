/** The earlier versions of files: which are kept, what was forgotten, and what a name held at a past moment. */
@NullMarked
package io.lockservice.cell.history;

import org.jspecify.annotations.NullMarked;
