/**
 * {@code lockctl export} and {@code import}, which copy a tree between the cell and a local directory.
 *
 * <p>Each side is read into a {@code Tree}. A {@code SyncPlan} compares the two, and only then does a writer change one of them. Paths are
 * relative to the root of the tree, and use slashes. The root has the empty path.
 */
@NullMarked
package io.lockservice.client.cli.tree;

import org.jspecify.annotations.NullMarked;
