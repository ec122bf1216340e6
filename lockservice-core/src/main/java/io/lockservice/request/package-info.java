/** What each request does, as far as that follows from the request alone: {@link io.lockservice.request.RequestKind} has its fixed facts, and {@link io.lockservice.request.Footprint} what it reads and changes. Other packages read these, and do not list the kinds of requests themselves. */
@NullMarked
package io.lockservice.request;

import org.jspecify.annotations.NullMarked;
