/** Checks that the versions of Vert.x, Netty and Jackson on an application's class path fit the client. This package is internal. */
@NullMarked
package io.lockservice.client.internal.libraries;

import org.jspecify.annotations.NullMarked;
