/** The scenarios that the clients of all languages must pass against real cells. */
@NullMarked
package io.lockservice.client.languages;

import org.jspecify.annotations.NullMarked;
