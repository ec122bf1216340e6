package io.lockservice.api;

import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The three ACLs of a node or of a rule.
 *
 * @param name the node, or the name of the rule. A rule whose name ends with {@code *} is for all names in that directory with that prefix
 * @param read who may read; null for no ACL
 * @param write who may write and lock; null for no ACL
 * @param change who may change the ACLs; null for no ACL
 */
public record NamedAcls(
        Name name,
        @Nullable String read,
        @Nullable String write,
        @Nullable String change) {
    /** The directory in the root that has the ACL files. */
    public static final String DIRECTORY = "acl";

    /**
     * Splits a combined ACL name such as {@code a,b} into {@code a} and {@code b}. With strict ACLs, a combined name stands for its parts,
     * unless it has an ACL file of its own.
     */
    public static List<String> partsOf(String acl) {
        return Arrays.stream(acl.split(",", -1)).map(String::strip).toList();
    }
}
