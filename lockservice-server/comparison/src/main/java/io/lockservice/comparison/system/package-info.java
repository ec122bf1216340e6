/** The compared systems as this program sees them: servers that it starts, and clients that use them. Each system has a package of its own. */
@NullMarked
package io.lockservice.comparison.system;

import org.jspecify.annotations.NullMarked;
