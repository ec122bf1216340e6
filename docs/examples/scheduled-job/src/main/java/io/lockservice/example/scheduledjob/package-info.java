/** An example: a job of a Spring Boot application runs on one of its hosts each time. */
@NullMarked
package io.lockservice.example.scheduledjob;

import org.jspecify.annotations.NullMarked;
