/**
 * The checker of all that is derived from the state. The tests of the client module use it too, through symbolic links to these files. So
 * they must not use other test classes.
 */
@NullMarked
package io.lockservice.derived;

import org.jspecify.annotations.NullMarked;
