/** Leader election with the events of Spring Integration. Not for applications. */
@NullMarked
package io.lockservice.spring.boot.election;

import org.jspecify.annotations.NullMarked;
