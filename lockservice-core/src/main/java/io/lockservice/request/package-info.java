/**
 * Describes what each request reads and changes, without looking at the replicated state. {@link io.lockservice.request.RequestKind} has
 * the properties that all requests of one kind share, and {@link io.lockservice.request.Footprint} says what one request reads and changes.
 * Other packages read these, and do not list the kinds of requests themselves.
 */
@NullMarked
package io.lockservice.request;

import org.jspecify.annotations.NullMarked;
