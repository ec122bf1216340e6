/** Formats the results of the comparison as tables. Nothing here starts a server. */
@NullMarked
package io.lockservice.comparison.report;

import org.jspecify.annotations.NullMarked;
