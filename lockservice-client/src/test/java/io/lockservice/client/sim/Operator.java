package io.lockservice.client.sim;

import io.lockservice.api.Grant;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.client.virtual.Cell;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** What an operator does to running programs. The refusals that follow come from the state of the cell. */
final class Operator {
    private static final String ACL = "programs";

    private final World world;
    private final Cell cell;
    private final Set<String> allowed = new TreeSet<>(World.PROGRAMS);

    Operator(World world) {
        this.world = world;
        this.cell = world.cell;
    }

    /** Every later node inherits the ACL. */
    void restrictRoot() {
        writeAcl();
        cell.operate(new Request.SetAcl(Cell.name(Cell.ROOT), ACL, ACL, null, null));
    }

    void deny(List<String> programs) {
        allowed.removeAll(programs);
        writeAcl();
    }

    void allow(List<String> programs) {
        allowed.addAll(programs);
        writeAcl();
    }

    /** Returns false if there is no lock to release now. */
    boolean forceRelease() {
        List<Grant> all =
                cell.sessions().stream().flatMap(each -> each.locks().stream()).toList();
        if (all.isEmpty() || !cell.isPrompt()) {
            return false;
        }
        String name = world.random.oneOf(all).name();
        cell.lock(name).holders().forEach(holder -> world.beliefs.excuse(name, holder.token()));
        cell.forceRelease(name);
        return true;
    }

    /** Returns false if there is no session to end now. */
    boolean endSession() {
        List<Reply.SessionDetail> all = cell.sessions();
        if (all.isEmpty() || !cell.isPrompt()) {
            return false;
        }
        Reply.SessionDetail ended = world.random.oneOf(all);
        world.trace.tell("operator", "ends " + ended.session().session());
        ended.locks().forEach(grant -> world.beliefs.excuse(grant.name(), grant.token()));
        ended.ephemerals().forEach(name -> world.beliefs.excuse(name, Beliefs.NO_TOKEN));
        cell.operate(new Request.CloseSession(ended.session().session(), 0));
        return true;
    }

    /** Tries until the file is written, because the cell may be down or may stop meanwhile. */
    private void writeAcl() {
        String path = Cell.ROOT + "/acl/" + ACL;
        String text = String.join("\n", allowed);
        if (!cell.text(path).equals(text)) {
            cell.write(path, text);
            world.after(1_000, this::writeAcl);
        }
    }
}
