/** The libraries whose versions an application's build chooses. Not for programs. */
@NullMarked
package io.lockservice.client.internal.libraries;

import org.jspecify.annotations.NullMarked;
