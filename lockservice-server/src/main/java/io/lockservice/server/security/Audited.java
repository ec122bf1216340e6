package io.lockservice.server.security;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Name;
import io.lockservice.api.Request;
import io.lockservice.api.SessionOwner;
import io.lockservice.check.Check;
import io.lockservice.check.InvariantViolation;
import org.jspecify.annotations.Nullable;

/**
 * What the audit log says about a request: changes of the cell, of ACLs, and of what belongs to others.
 *
 * @param action what was done
 * @param target what it was done to
 * @param reason why, in the caller's words. Empty if the caller gave none
 */
public record Audited(String action, String target, String reason) {
    private static final String ACLS = "acl";

    /** An action without a reason. */
    public Audited(String action, String target) {
        this(action, target, "");
    }

    /** The same action with a reason. */
    public Audited because(String why) {
        return new Audited(action, target, why);
    }

    /** What to record about {@code call}, or null if it need not be recorded. */
    public static @Nullable Audited of(Identity who, ClientCall call) {
        return of(call.request(), who);
    }

    private static @Nullable Audited of(Request request, Identity who) {
        if (request instanceof Request.Transaction transaction) {
            return transaction
                    .operations()
                    .map(each -> of(each, who))
                    .filter(each -> each != null)
                    .findFirst()
                    .orElse(null);
        } else if (request instanceof Request.ForceRelease release) {
            return new Audited("force-release", release.name().path());
        } else if (request instanceof Request.SetAcl set) {
            return new Audited("set-acl", set.name().path());
        } else if (request instanceof Request.SetAclRule set) {
            return new Audited("set-acl-rule", set.rule().name().path());
        } else if (request instanceof Request.RemoveAclRule remove) {
            return new Audited("remove-acl-rule", remove.name().path());
        } else if (request instanceof Request.CloseCell) {
            return new Audited("close-cell", "");
        } else if (request instanceof Request.AddReplica add) {
            return new Audited("add-replica", add.id() + " " + add.host());
        } else if (request instanceof Request.RemoveReplica remove) {
            return new Audited(remove.force() ? "force-remove-replica" : "remove-replica", "" + remove.id());
        } else if (request instanceof Request.MoveLeader move) {
            return new Audited("move-leader", "" + move.replica());
        } else if (request instanceof Request.FinishUpgrade) {
            return new Audited("finish-upgrade", "");
        } else if (request instanceof Request.CloseSession close) {
            // The end of the id stands for the owner. The rest could be a secret.
            return SessionOwner.mayUse(close.session(), who.principal())
                    ? null
                    : new Audited("end-session", SessionOwner.of(close.session()));
        } else if (request instanceof Request.WriteFile
                || request instanceof Request.DeleteNode
                || request instanceof Request.MakeDirectory
                || request instanceof Request.Register) {
            return ofAcl(((Request.OfNode) request).name());
        } else if (request instanceof Request.OpenHandle open) {
            return open.create() == null ? null : ofAcl(open.name());
        } else if (request instanceof Request.Read
                || request instanceof Request.KeepAlive
                || request instanceof Request.OpenSession
                || request instanceof Request.CloseHandle
                || request instanceof Request.Acquire
                || request instanceof Request.Release) {
            return null;
        }
        throw new InvariantViolation(Check.noCaseFor(request));
    }

    /** What to record about a refused request. The ids of sessions and handles can be secrets, so they are left out. */
    public static Audited ofRequest(String method, String path) {
        boolean hasSecret = path.startsWith("/v1/sessions/") || path.startsWith("/v1/handles/");
        return new Audited(method, hasSecret ? path.substring(0, path.indexOf('/', "/v1/".length())) : path);
    }

    /** Principals are listed in files, so a change of such a file changes who may do what. */
    private static @Nullable Audited ofAcl(Name name) {
        String path = name.path();
        int cell = path.indexOf('/', 1) + 1;
        int directory = path.indexOf('/', cell) + 1;
        return directory > 0 && (path.substring(directory) + "/").startsWith(ACLS + "/")
                ? new Audited("change-acl-file", path)
                : null;
    }
}
