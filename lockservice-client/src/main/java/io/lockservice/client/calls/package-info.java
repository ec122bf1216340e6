/**
 * The cell's HTTP API as typed calls. Each topic has a class, with a method for each route that is named like its {@code operationId} in
 * {@code openapi.yaml}. A route whose reply can have several shapes has further methods. Replies are records, which
 * {@link io.lockservice.client.calls.Records} fills.
 *
 * <p>A call is only a value: a client or session sends it. A method leaves out fields that have their default value, because an older cell
 * refuses the fields that it does not know. Not for programs: this package may change in every version.
 */
@NullMarked
package io.lockservice.client.calls;

import org.jspecify.annotations.NullMarked;
