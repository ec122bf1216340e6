package io.lockservice.zookeeper.copy;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/**
 * What the copy remembers of a znode.
 *
 * @param childrenCreated the number of its next sequential child
 */
record Znode(Data data, long version, long childrenCreated, List<ACL> acl, Stamp stamp) {
    /** The length of data, which is -1 for null, and half of their SHA-256. */
    record Data(int length, long high, long low) {
        private static final Data NULL = new Data(-1, 0, 0);
        private static final Data EMPTY = new Data(0, 0, 0);

        static Data of(byte @Nullable [] bytes) {
            if (bytes == null || bytes.length == 0) {
                return bytes == null ? NULL : EMPTY;
            }
            try {
                ByteBuffer digest =
                        ByteBuffer.wrap(MessageDigest.getInstance("SHA-256").digest(bytes));
                return new Data(bytes.length, digest.getLong(), digest.getLong());
            } catch (NoSuchAlgorithmException missing) {
                throw new IllegalStateException("every JDK has SHA-256", missing);
            }
        }
    }

    /** Tells whether a znode has changed on its own side. A copy has another stamp. */
    record Stamp(long czxid, long mzxid, long pzxid, int aversion) {
        static Stamp of(Stat stat) {
            return new Stamp(stat.getCzxid(), stat.getMzxid(), stat.getPzxid(), stat.getAversion());
        }

        /** Whether {@code stat} is of the same znode, with the same ACL. */
        boolean hasAclOf(Stat stat) {
            return stat.getCzxid() == czxid && stat.getAversion() == aversion;
        }
    }

    /** {@code cversion} counts the children that were created, and those that were deleted. It may have overflowed. */
    static long childrenCreated(Stat stat) {
        return Integer.toUnsignedLong(stat.getCversion() + stat.getNumChildren()) / 2;
    }

    Znode withOneMoreChildCreated() {
        return new Znode(data, version, childrenCreated + 1, acl, stamp);
    }
}
