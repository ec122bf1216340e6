/** Session leases, keep-alives, and the acknowledgements of session events (Burrows, section 2.8). */
@NullMarked
package io.lockservice.leader.session;

import org.jspecify.annotations.NullMarked;
