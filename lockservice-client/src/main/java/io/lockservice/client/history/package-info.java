/** Lets programs read earlier versions of files, and roll back to them. */
@NullMarked
package io.lockservice.client.history;

import org.jspecify.annotations.NullMarked;
