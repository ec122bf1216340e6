/**
 * The command {@code lockctl render}, which fills a template with services and files of the cell, and keeps the resulting local file up to
 * date.
 *
 * <p>Only this package uses the template library. Starting and stopping programs is in {@code cli.program}.
 */
@NullMarked
package io.lockservice.client.cli.render;

import org.jspecify.annotations.NullMarked;
