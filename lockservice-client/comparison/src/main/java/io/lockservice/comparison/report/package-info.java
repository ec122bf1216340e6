/** The figures as tables and plots. Nothing here starts a server. */
@NullMarked
package io.lockservice.comparison.report;

import org.jspecify.annotations.NullMarked;
