package io.lockservice.log;

import io.lockservice.check.InvariantViolation;
import io.lockservice.wire.WireException;
import io.lockservice.wire.WireReader;
import io.lockservice.wire.WireWriter;
import java.util.ArrayList;
import java.util.List;

/** Encodes a configuration as part of a larger message or record, which has its own version. */
public final class ConfigurationCodec {
    private static final List<Member.Role> ROLES = List.of(Member.Role.values());

    private ConfigurationCodec() {}

    private static Member.Role role(int tag) {
        if (tag >= ROLES.size()) {
            throw new WireException("no role of a member has the tag " + tag);
        }
        return ROLES.get(tag);
    }

    /** Appends {@code configuration} to {@code out}. */
    public static void write(WireWriter out, Configuration configuration) {
        out.number(configuration.members().size());
        for (Member member : configuration.members()) {
            out.number(member.id()).fixed64(member.incarnation()).tag(ROLES.indexOf(member.role()));
            out.text(member.host()).number(member.bus()).number(member.http());
        }
    }

    /** Reads a configuration; throws {@link io.lockservice.wire.WireException} if there is no valid one. */
    public static Configuration read(WireReader in) {
        int count = in.count();
        List<Member> members = new ArrayList<>(count);
        try {
            for (int i = 0; i < count; i++) {
                members.add(new Member(
                        in.smallNumber(), in.fixed64(), role(in.tag()), in.text(), in.smallNumber(), in.smallNumber()));
            }
            return new Configuration(members);
        } catch (InvariantViolation senseless) {
            throw new WireException("no configuration: " + senseless.getMessage());
        }
    }
}
