/** Checks the permissions of callers on nodes, and removes from replies what a caller may not see. */
@NullMarked
package io.lockservice.cell.acl;

import org.jspecify.annotations.NullMarked;
