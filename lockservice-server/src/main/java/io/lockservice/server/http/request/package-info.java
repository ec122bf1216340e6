/** Parses and checks the parts of an HTTP request: its target, its query and its headers. */
@NullMarked
package io.lockservice.server.http.request;

import org.jspecify.annotations.NullMarked;
