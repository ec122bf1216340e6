/** Sessions, and the handles and locks that they hold. */
@NullMarked
package io.lockservice.server.http.resource.lock;

import org.jspecify.annotations.NullMarked;
