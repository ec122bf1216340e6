/** The earlier versions of files: which are kept, what was forgotten, and what a name held at a past moment. */
@NullMarked
package cell.history;

import org.jspecify.annotations.NullMarked;
