/** The values in requests and replies about the earlier versions of files. */
@NullMarked
package io.lockservice.api.history;

import org.jspecify.annotations.NullMarked;
