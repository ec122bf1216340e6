package io.lockservice.server.security;

import io.lockservice.api.ClientCall;
import io.lockservice.api.InstanceMark;
import io.lockservice.api.Name;
import io.lockservice.api.NamedAcls;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.SessionOwner;
import io.lockservice.check.Check;
import io.lockservice.check.InvariantViolation;
import io.lockservice.server.registry.InstanceFiles;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What the audit log says about a request: changes of the cell, of ACLs, and of what belongs to others. {@link CommandReview} adds
 * what only the state knows.
 *
 * @param action what was done
 * @param target what it was done to
 * @param reason why, in the caller's words. Empty if the caller gave none
 * @param details further fields of the line
 */
public record Audited(String action, String target, String reason, Map<String, @Nullable Object> details) {
    static final String ACL_FILE = "change-acl-file";
    static final String CHANGE_INSTANCE = "change-instance";
    static final String FORCE_RELEASE = "force-release";

    /** An action without a reason. */
    public Audited(String action, String target) {
        this(action, target, "", Map.of());
    }

    /** The same action with a reason. */
    public Audited because(String why) {
        return new Audited(action, target, why, details);
    }

    /** The same action with another field. */
    Audited with(String field, @Nullable Object value) {
        Map<String, @Nullable Object> more = new LinkedHashMap<>(details);
        more.put(field, value);
        return new Audited(action, target, reason, more);
    }

    private Audited withAcls(@Nullable String read, @Nullable String write, @Nullable String change) {
        return with("read", read).with("write", write).with("change", change);
    }

    /** Whether a request can change something that is audited. Most writes cannot, and cost the audit nothing. */
    public static boolean canConcern(Request request) {
        if (request instanceof Request.Transaction transaction) {
            return transaction.operations().anyMatch(Audited::canConcern);
        }
        boolean changesOnlyItsNode = request instanceof Request.WriteFile
                || request instanceof Request.Edit
                || request instanceof Request.MakeDirectory
                || request instanceof Request.OpenHandle
                || request instanceof Request.Acquire
                || request instanceof Request.Release;
        Name name = changesOnlyItsNode ? nameIn(request) : null;
        if (name != null) {
            return isInAcls(name) || isInServices(name);
        }
        return request instanceof Request.Administer
                || (request instanceof Request.Write && !(request instanceof Request.OpenSession));
    }

    /**
     * What a request may have done whose command this replica has not seen. An operator's deletion may have ended the holds and
     * instances of others.
     *
     * @param reply null if there is none
     */
    static List<Audited> atMost(Request request, @Nullable Reply reply, Identity who) {
        boolean overridesOwners = ClientCall.isOperator(who.inCell());
        List<Audited> actions = new ArrayList<>();
        for (Request each : operations(request, reply)) {
            Audited asked = of(each, who);
            if (asked != null) {
                actions.add(asked);
            } else if (overridesOwners && each instanceof Request.DeleteNode delete) {
                actions.add(new Audited("delete", delete.name().path()));
            } else if (overridesOwners && each instanceof Request.WriteFile write && isInServices(write.name())) {
                actions.add(new Audited(CHANGE_INSTANCE, write.name().path()));
            }
        }
        return actions;
    }

    /** The request itself, or the operations of a transaction: of the branch that has run, if {@code reply} tells it. */
    static List<Request> operations(Request request, @Nullable Reply reply) {
        if (!(request instanceof Request.Transaction transaction)) {
            return List.of(request);
        } else if (reply instanceof Reply.Transacted ran) {
            return ran.succeeded() ? transaction.then() : transaction.otherwise();
        }
        return transaction.operations().toList();
    }

    /** The audited action that {@code request} asks for, or null. A transaction asks for none: only operations that ran count. */
    public static @Nullable Audited of(Request request, Identity who) {
        if (request instanceof Request.Transaction) {
            return null;
        } else if (request instanceof Request.ForceRelease release) {
            return new Audited(FORCE_RELEASE, release.name().path());
        } else if (request instanceof Request.SetAcl set) {
            return new Audited("set-acl", set.name().path())
                    .withAcls(set.read(), set.write(), set.change())
                    .with("recursive", set.recursive());
        } else if (request instanceof Request.SetAclRule set) {
            NamedAcls rule = set.rule();
            return new Audited("set-acl-rule", rule.name().path()).withAcls(rule.read(), rule.write(), rule.change());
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
            Name name = ((Request.OfNode) request).name();
            return InstanceMark.of(name) == InstanceMark.DRAIN ? ofDrain(request, name) : ofAcl(name);
        } else if (request instanceof Request.OpenHandle open) {
            return open.create() == null ? null : ofAcl(open.name());
        } else if (request instanceof Request.Read
                || request instanceof Request.Edit
                || request instanceof Request.KeepAlive
                || request instanceof Request.OpenSession
                || request instanceof Request.CloseHandle
                || request instanceof Request.Acquire
                || request instanceof Request.Release) {
            return null;
        }
        throw new InvariantViolation(Check.noCaseFor(request));
    }

    private static Audited ofDrain(Request request, Name mark) {
        if (request instanceof Request.DeleteNode) {
            return undrain(mark);
        }
        Audited drain = new Audited("drain", InstanceMark.DRAIN.instanceOf(mark).path());
        String reason = request instanceof Request.WriteFile write ? InstanceFiles.drainReason(write.content()) : "";
        return reason.isEmpty() ? drain : drain.with("reason", reason);
    }

    /** The deletion of the file that drains an instance. */
    static Audited undrain(Name mark) {
        return new Audited("undrain", InstanceMark.DRAIN.instanceOf(mark).path());
    }

    /** Principals are listed in files, so a change of such a file changes who may do what. */
    private static @Nullable Audited ofAcl(Name name) {
        return isInAcls(name) ? new Audited(ACL_FILE, name.path()) : null;
    }

    /** The node that a request names, or null. */
    static @Nullable Name nameIn(Request request) {
        if (request instanceof Request.OpenHandle open) {
            return open.name();
        }
        return request instanceof Request.OfNode ofNode ? ofNode.name() : null;
    }

    static boolean isInAcls(Name name) {
        return isIn(name.path(), "acl");
    }

    static boolean isInServices(Name name) {
        return isIn(name.path(), "services");
    }

    /** Whether the path is at or below this directory of the root. */
    private static boolean isIn(String path, String directory) {
        int start = path.indexOf('/', path.indexOf('/', 1) + 1) + 1;
        int end = start + directory.length();
        return start > 0 && path.startsWith(directory, start) && (end == path.length() || path.charAt(end) == '/');
    }
}
