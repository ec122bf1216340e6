/** Scheduled jobs: the rules that complete each tick once, the records that they keep in files, and their routes and metrics. */
@NullMarked
package io.lockservice.server.http.resource.job;

import org.jspecify.annotations.NullMarked;
