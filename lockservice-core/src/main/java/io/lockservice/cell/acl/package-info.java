/** Who may do what to a node, and what a caller may see of a reply. */
@NullMarked
package io.lockservice.cell.acl;

import org.jspecify.annotations.NullMarked;
