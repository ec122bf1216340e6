package io.lockservice.api;

import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The names of the three ACLs of a node, or of an {@linkplain Request.SetAclRule ACL rule}, which assigns ACLs to a whole subtree.
 *
 * @param name the node, or the name of the rule. A rule whose name ends with {@code *} covers every name in that directory that starts with
 *     the text before the {@code *}
 * @param read who may read; null for no ACL
 * @param write who may write and lock; null for no ACL
 * @param change who may change the ACLs; null for no ACL
 */
public record NamedAcls(
        Name name,
        @Nullable String read,
        @Nullable String write,
        @Nullable String change) {
    /** The name of the directory that contains the ACL files. It is a child of the root. */
    public static final String DIRECTORY = "acl";

    /**
     * Splits a combined ACL name such as {@code a,b} into {@code a} and {@code b}. In a cell with {@linkplain Request.CloseCell strict
     * ACLs}, such a name stands for the ACL files {@code a} and {@code b} together, unless an ACL file is itself named {@code a,b}.
     */
    public static List<String> partsOf(String acl) {
        return Arrays.stream(acl.split(",", -1)).map(String::strip).toList();
    }
}
