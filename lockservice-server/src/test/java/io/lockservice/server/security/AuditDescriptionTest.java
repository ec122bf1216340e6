package io.lockservice.server.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.lockservice.api.Condition;
import io.lockservice.api.Content;
import io.lockservice.api.Name;
import io.lockservice.api.Request;
import io.lockservice.api.SessionOwner;
import io.lockservice.server.security.Identity.Credentials;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class AuditDescriptionTest {
    private static final Identity CAROL = new Identity("carol", true, Credentials.TOKEN, Long.MAX_VALUE);
    private static final Name ACL = new Name("/ls/local/acl/team");

    private static @Nullable AuditDescription of(Request request) {
        return AuditDescription.of(request, CAROL);
    }

    private static Request write(Name name) {
        return new Request.WriteFile(name, Content.EMPTY, Condition.NONE, false, false);
    }

    @Test
    void aChangeOfTheAclOfAZnodeIsAuditedButNoOtherAttribute() {
        Name znode = new Name("/ls/local/zookeeper/secret");
        Request removal = new Request.UpdateFile(znode, null, Map.of(AuditDescription.ZNODE_ACL, ""));
        Request inTransaction = new Request.Transaction(List.of(), List.of(removal), List.of());

        assertEquals(
                List.of(new AuditDescription("set-znode-acl", znode.path())),
                AuditDescription.atMost(inTransaction, null, CAROL));
        assertEquals(
                List.of(true, false),
                Stream.of(inTransaction, new Request.UpdateFile(znode, null, Map.of("note", "x")))
                        .map(AuditDescription::canConcern)
                        .toList());
    }

    @Test
    void aChangeOfWhoMayDoWhatIsRecorded() {
        assertEquals(new AuditDescription("change-acl-file", ACL.path()), of(write(ACL)));
        assertEquals(
                new AuditDescription("change-acl-file", "/ls/local/acl"),
                of(new Request.DeleteNode(new Name("/ls/local/acl"), true, Condition.NONE)));
        assertNull(of(write(new Name("/ls/local/aclx/team"))));
        assertNull(of(write(new Name("/ls/local/app/acl/team"))));
    }

    @Test
    void theEndOfSomebodyElsesSessionIsRecordedWithoutItsId() {
        String bobs = SessionOwner.id("secret", "bob");
        assertEquals(new AuditDescription("end-session", SessionOwner.of(bobs)), of(new Request.CloseSession(bobs, 0)));
        assertNull(of(new Request.CloseSession(SessionOwner.id("secret", "carol"), 0)));
    }

    @Test
    void changesOfTheCellAreRecorded() {
        assertEquals(new AuditDescription("force-remove-replica", "3"), of(new Request.RemoveReplica(3, true)));
        assertEquals(new AuditDescription("move-leader", "2"), of(new Request.MoveLeader(2)));
    }
}
