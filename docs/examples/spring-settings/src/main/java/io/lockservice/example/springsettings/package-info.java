/** An example: a Spring Boot application takes its settings from the cell, and follows their changes. */
@NullMarked
package io.lockservice.example.springsettings;

import org.jspecify.annotations.NullMarked;
