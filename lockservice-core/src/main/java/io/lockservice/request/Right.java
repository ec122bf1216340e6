package io.lockservice.request;

/** What a principal may do with a node. Each right has an ACL of its own. */
public enum Right {
    READ,
    /** Write or delete the node, create a child, acquire the lock. */
    WRITE,
    /** Change the names of the ACLs. Without identities, also release the lock by force. */
    CHANGE
}
