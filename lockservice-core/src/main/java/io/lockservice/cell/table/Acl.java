package io.lockservice.cell.table;

import io.lockservice.api.Name;
import io.lockservice.api.NamedAcls;
import io.lockservice.request.Right;
import io.lockservice.wire.Hash64;
import org.jspecify.annotations.Nullable;

/**
 * The names of a node's three ACLs (Burrows, section 2.3). Null allows everybody, except where strict ACLs allow less.
 *
 * @param read who may read the node
 * @param write who may write the node and acquire its lock
 * @param change who may change the names of the ACLs
 */
public record Acl(
        @Nullable String read,
        @Nullable String write,
        @Nullable String change) {
    /** Allows everybody everything. */
    public static final Acl OPEN = new Acl(null, null, null);

    /** These ACLs; all nodes without any share one object. */
    public static Acl of(@Nullable String read, @Nullable String write, @Nullable String change) {
        return read == null && write == null && change == null ? OPEN : new Acl(read, write, change);
    }

    public static Acl of(NamedAcls acls) {
        return of(acls.read(), acls.write(), acls.change());
    }

    /** These ACLs, and those of {@code other} for each right that has none here. */
    public Acl orElse(Acl other) {
        return of(
                read == null ? other.read : read,
                write == null ? other.write : write,
                change == null ? other.change : change);
    }

    /** These ACLs as those of {@code name}. */
    public NamedAcls at(Name name) {
        return new NamedAcls(name, read, write, change);
    }

    /** The approximate heap use in bytes. */
    public long heapBytes() {
        return isOpen() ? 0 : 24L + ObjectSizes.of(read) + ObjectSizes.of(write) + ObjectSizes.of(change);
    }

    /** Adds the three names to a hash. A slash stands for null, because no name of an ACL contains one. */
    public Hash64 addTo(Hash64 hash) {
        return hash.add(read == null ? "/" : read)
                .add(write == null ? "/" : write)
                .add(change == null ? "/" : change);
    }

    /** Whether this names no ACL. */
    public boolean isOpen() {
        return read == null && write == null && change == null;
    }

    /** The name of the ACL that grants {@code right}; null if everybody has it. */
    public @Nullable String of(Right right) {
        return switch (right) {
            case READ -> read;
            case WRITE -> write;
            case CHANGE -> change;
        };
    }
}
