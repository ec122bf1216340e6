/** Leader election for beans, and for the roles of Spring Integration. Not for applications. */
@NullMarked
package io.lockservice.spring.boot.election;

import org.jspecify.annotations.NullMarked;
