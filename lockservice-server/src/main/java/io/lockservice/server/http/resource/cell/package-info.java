/** The HTTP handlers for the status of the cell, changes of its members, and backups. */
@NullMarked
package io.lockservice.server.http.resource.cell;

import org.jspecify.annotations.NullMarked;
