/**
 * The command that keeps a local file up to date from a template, and from services and files of the cell.
 *
 * <p>Only this package uses the template library. Starting and stopping programs is in {@code cli.program}.
 */
@NullMarked
package io.lockservice.client.cli.render;

import org.jspecify.annotations.NullMarked;
