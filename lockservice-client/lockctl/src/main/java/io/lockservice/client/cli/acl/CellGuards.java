package io.lockservice.client.cli.acl;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.calls.CellApi;
import io.lockservice.client.calls.Records;
import io.lockservice.client.cli.shell.CommandFailure;
import io.lockservice.client.cli.shell.Shell;

/**
 * Whether a cell authenticates its callers, and whether it has strict ACLs.
 *
 * @param cell the reply of {@code GET /v1/cell}
 */
public record CellGuards(JsonNode cell) {
    /** What {@link #withoutAcl} returns for a right that everybody has. */
    public static final String EVERYBODY = "everybody";

    /** Asks the cell. */
    public static CellGuards of(Shell shell, LockServiceClient client) throws InterruptedException {
        return new CellGuards(shell.call(client, CellApi.getCell().raw()).json());
    }

    CellApi.Cell status() {
        return Records.read(cell, CellApi.Cell.class);
    }

    /** Refuses {@code what} unless the cell has strict ACLs. */
    CellGuards strictAclsNeeded(String what) {
        if (!hasStrictAcls()) {
            throw CommandFailure.refused(
                    "not-closed", "the cell cannot " + what + " without strict ACLs; see `lockctl acl strict --help`");
        }
        return this;
    }

    boolean hasStrictAcls() {
        return status().strictAcls();
    }

    private boolean hasIdentities() {
        return status().identities();
    }

    /** Whether callers authenticate, but can still undo each other's restrictions because strict ACLs are off. */
    public boolean needsClosing() {
        return hasIdentities() && !hasStrictAcls();
    }

    /** Says who has {@code right} to the node {@code name} if no ACL is named for it. */
    public String withoutAcl(String right, String name) {
        if (!hasStrictAcls() || !hasIdentities() || right.equals(RightsOptions.READ)) {
            return EVERYBODY;
        }
        if (right.equals(RightsOptions.WRITE)) {
            return AclFile.isAmong(name) ? "operators" : EVERYBODY;
        }
        return AclFile.isAmong(name) || name.matches("/ls/[^/]+(/services)?")
                ? "operators"
                : "operators and its creator";
    }
}
