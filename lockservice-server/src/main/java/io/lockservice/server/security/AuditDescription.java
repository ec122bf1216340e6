package io.lockservice.server.security;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Content;
import io.lockservice.api.InstanceMark;
import io.lockservice.api.Ledger;
import io.lockservice.api.Name;
import io.lockservice.api.NamedAcls;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.SessionOwner;
import io.lockservice.request.Action;
import io.lockservice.request.Footprint;
import io.lockservice.request.Operation;
import io.lockservice.server.registry.Drain;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What the audit log says about a request: changes of the cell, of ACLs, of the history, and of what belongs to others. {@link CommandReview} adds
 * what only the state knows.
 *
 * @param action what was done
 * @param target what it was done to
 * @param reason why, in the caller's words. Empty if the caller gave none
 * @param details further fields of the line
 */
public record AuditDescription(String action, String target, String reason, Map<String, @Nullable Object> details) {
    static final String ACL_FILE = "change-acl-file";
    static final String CHANGE_INSTANCE = "change-instance";
    static final String FORCE_RELEASE = "force-release";

    /** The attribute in which ZooKeeper's port keeps the ACL of a znode. */
    public static final String ZNODE_ACL = Ledger.ZNODE_ACL;

    /** An action without a reason. */
    public AuditDescription(String action, String target) {
        this(action, target, "", Map.of());
    }

    /** The same action with a reason. */
    public AuditDescription because(String why) {
        return new AuditDescription(action, target, why, details);
    }

    /** The same action with another field. */
    AuditDescription with(String field, @Nullable Object value) {
        Map<String, @Nullable Object> more = new LinkedHashMap<>(details);
        more.put(field, value);
        return new AuditDescription(action, target, reason, more);
    }

    /** Whether a request can change something that is audited. Most writes cannot, and cost the audit nothing. */
    public static boolean canConcern(Request request) {
        return !(request instanceof Request.Read) && Footprint.of(request).any(AuditDescription::canConcern);
    }

    /** A deletion, or the closing of a handle, can reach nodes and holds that the request does not name. */
    private static boolean canConcern(Operation operation) {
        return operation.kind().auditAction() != null
                || operation.does(Action.DELETE)
                || operation.does(Action.CLOSE_HANDLE)
                || setsZnodeAcl(operation)
                || (operation.isWrite()
                        && operation.name() != null
                        && (isInAcls(operation.name()) || isInServices(operation.name())));
    }

    private static boolean setsZnodeAcl(Operation operation) {
        return operation.does(Action.WRITE) && operation.attributes().containsKey(ZNODE_ACL);
    }

    /**
     * What a request may have done whose command this replica has not seen. An operator's deletion may have ended the holds and
     * instances of others.
     *
     * @param reply null if there is none
     */
    static List<AuditDescription> atMost(Request request, @Nullable Reply reply, Identity who) {
        boolean overridesOwners = ClientCall.isOperator(who.inCell());
        List<AuditDescription> actions = new ArrayList<>();
        for (Operation each : Footprint.of(request).operationsFor(reply)) {
            AuditDescription asked = of(each, who);
            if (asked != null) {
                actions.add(asked);
            } else if (overridesOwners && each.does(Action.DELETE)) {
                actions.add(new AuditDescription("delete", each.target()));
            } else if (overridesOwners && each.does(Action.WRITE) && isInServices(each.node())) {
                actions.add(new AuditDescription(CHANGE_INSTANCE, each.target()));
            }
        }
        return actions;
    }

    /** The audited action that {@code request} asks for, or null. A transaction asks for none: only operations that ran count. */
    public static @Nullable AuditDescription of(Request request, Identity who) {
        return of(Footprint.operation(request), who);
    }

    static @Nullable AuditDescription of(Operation operation, Identity who) {
        String action = operation.kind().auditAction();
        if (action == null) {
            return ofNode(operation);
        } else if (operation.does(Action.END_SESSION) || operation.does(Action.END_SESSION_LATER)) {
            // The end of the id stands for the owner. The rest could be a secret.
            return SessionOwner.mayUse(operation.session(), who.principal())
                    ? null
                    : new AuditDescription(action, SessionOwner.of(operation.session()));
        }
        AuditDescription audited =
                new AuditDescription(operation.isForced() ? "force-" + action : action, operation.target());
        if (operation.request() instanceof Request.SetHistoryRule set) {
            return audited.with("versions", set.rule().versions())
                    .with("keepMs", set.rule().keepMs());
        } else if (operation.request() instanceof Request.ForceRelease force
                && !force.tokens().isEmpty()) {
            return audited.with("tokens", force.tokens());
        }
        NamedAcls acls = operation.acls();
        if (acls == null) {
            return audited;
        }
        audited = audited.with("read", acls.read()).with("write", acls.write()).with("change", acls.change());
        return operation.does(Action.CHANGE_RULES) ? audited : audited.with("recursive", operation.range() != null);
    }

    /** Principals are listed in files, and instances are drained by files. So a write of such a file is more than a write. */
    private static @Nullable AuditDescription ofNode(Operation operation) {
        if (operation.does(Action.LOCK)
                || !(operation.creates() || operation.does(Action.WRITE) || operation.does(Action.DELETE))) {
            return null;
        } else if (InstanceMark.of(operation.node()) == InstanceMark.DRAIN) {
            return operation.does(Action.DELETE)
                    ? undrain(operation.node())
                    : drain(operation.node(), operation.content());
        } else if (setsZnodeAcl(operation)) {
            return new AuditDescription("set-znode-acl", operation.target());
        }
        return isInAcls(operation.node()) ? new AuditDescription(ACL_FILE, operation.target()) : null;
    }

    private static AuditDescription drain(Name mark, @Nullable Content content) {
        AuditDescription drain = new AuditDescription(
                "drain", InstanceMark.DRAIN.instanceOf(mark).path());
        String reason = content == null ? "" : Drain.of(content, 0, null).reason();
        return reason.isEmpty() ? drain : drain.with("reason", reason);
    }

    /** The deletion of the file that drains an instance. */
    static AuditDescription undrain(Name mark) {
        return new AuditDescription(
                "undrain", InstanceMark.DRAIN.instanceOf(mark).path());
    }

    static boolean isInAcls(Name name) {
        return name.isIn(NamedAcls.DIRECTORY);
    }

    static boolean isInServices(Name name) {
        return name.isIn(Name.SERVICES);
    }
}
