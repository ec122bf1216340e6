package io.lockservice.server.zookeeper.auth;

import io.lockservice.api.Ledger;
import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Request;
import io.lockservice.server.security.AuditDescription;
import io.lockservice.server.zookeeper.wire.ErrorCode;
import io.lockservice.server.zookeeper.wire.ErrorReply;
import io.lockservice.server.zookeeper.wire.FrameReader;
import io.lockservice.server.zookeeper.wire.FrameWriter;
import io.lockservice.server.zookeeper.wire.Reason;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;

/**
 * The ACL of a znode, which is one attribute of its node. Each entry is a word such as {@code 5=world:anyone}, followed by a word for each of
 * its permissions, such as {@code r:world:anyone}. So the cell can check a permission with {@link Request.Expect}, at the moment of the
 * write. The word for a permission of a network is a range of addresses, so a write names only its client's address. A node without the
 * attribute is open to all.
 */
public record ZnodeAcl(List<Entry> entries) {
    public static final String ATTRIBUTE = AuditDescription.ZNODE_ACL;
    static final String DIGEST = "digest";
    static final String SASL = "sasl";
    static final String X509 = "x509";
    static final String IP = "ip";

    /** Leaves room for the keys of the attributes, and for the mark of null data. */
    private static final int MAX_CHARS = Ledger.MAX_ZNODE_ATTRIBUTE_CHARS - 64;

    /** The JDK's time for a subject grows with the square of its length, and the event loop parses it. */
    private static final int MAX_SUBJECT_CHARS = 2_048;

    private static final int ALL = 31;
    private static final Id ANYONE = new Id("world", "anyone");
    private static final ZnodeAcl OPEN = new ZnodeAcl(List.of(new Entry(ALL, ANYONE)));
    private static final Pattern ENTRY = Pattern.compile("-?[0-9]{1,10}=[a-z0-9]+:.*", Pattern.DOTALL);

    /** A name of a SASL login: any text without a realm, or a Kerberos principal. */
    private static final Pattern SASL_NAME = Pattern.compile("[^@]*|[^/@]*(/[^/@]*)?@[^/@]*");

    /** The refusal by the ACL of a znode. */
    public static final Problem DENIED =
            new Problem(ProblemCode.PERMISSION_DENIED, "the ACL of the znode does not allow this");

    /** Everybody may read, and nobody may do more. */
    public static final ZnodeAcl READ_ONLY = new ZnodeAcl(List.of(new Entry(1, ANYONE)));

    /** In the order of their bits. */
    public enum Permission {
        READ('r', 1),
        WRITE('w', 2),
        CREATE('c', 4),
        DELETE('d', 8),
        ADMIN('a', 16);

        private final char letter;
        private final int bit;

        Permission(char letter, int bit) {
            this.letter = letter;
            this.bit = bit;
        }

        String word(Id id) {
            IpRange network = id.scheme().equals(IP) ? IpRange.of(id.name()) : null;
            return network == null
                    ? letter + ":" + id.word()
                    : Request.Expect.range(wordOf(network.first()), wordOf(network.last()));
        }

        /**
         * The word of a client with this address, as {@link IpRange} writes it. It is short, because each write has it. Its capital letter keeps the
         * words of logins out of every range.
         */
        String wordOf(String address) {
            return Character.toUpperCase(letter) + address;
        }

        /** The word that gives this permission to everybody. */
        String wordOfAll() {
            return word(ANYONE);
        }
    }

    public record Id(String scheme, String name) {
        /** A space would end the word. */
        String word() {
            return scheme + ":" + name.replace("%", "%25").replace(" ", "%20");
        }
    }

    record Entry(int permissions, Id id) {}

    public static ZnodeAcl read(FrameReader in) {
        return new ZnodeAcl(in.list(from -> new Entry(from.int32(), new Id(from.text(), from.text()))));
    }

    /** The ACL in the attributes of a node. Somebody may have set them by HTTP, so words that mean nothing are skipped. */
    public static ZnodeAcl of(Ledger ledger) {
        String words = ledger.attributes().get(ATTRIBUTE);
        if (words == null) {
            return OPEN;
        }
        return new ZnodeAcl(Stream.of(words.split(" ", -1))
                .filter(ENTRY.asMatchPredicate())
                .map(word -> word.split("[=:]", 3))
                .map(parts -> new Entry(
                        (int) Long.parseLong(parts[0]),
                        new Id(parts[1], parts[2].replace("%20", " ").replace("%25", "%"))))
                .toList());
    }

    /** The value of the attribute. The scheme {@code auth} stands for {@code own}. Throws an {@link ErrorReply} if the ACL is not valid. */
    public String attribute(List<Id> own) {
        if (equals(OPEN)) {
            return "";
        } else if (entries.isEmpty()) {
            throw new ErrorReply(ErrorCode.INVALID_ACL);
        }
        StringJoiner words = new StringJoiner(" ");
        for (Entry entry : new LinkedHashSet<>(entries)) {
            for (Id id : meantBy(entry.id(), own)) {
                words.add(entry.permissions() + "=" + id.word());
                Stream.of(Permission.values())
                        .filter(each -> (entry.permissions() & each.bit) != 0)
                        .forEach(each -> words.add(each.word(id)));
            }
            if (words.length() > MAX_CHARS) {
                throw invalid("an ACL is longer than a cell can store; use fewer entries, or shorter names");
            }
        }
        return words.toString();
    }

    private static List<Id> meantBy(Id id, List<Id> own) {
        if (id.scheme().equals("auth")) {
            if (own.isEmpty()) {
                throw invalid(
                        "an ACL has the scheme auth, but the client has no login; give it a certificate, a SASL login or a digest login");
            }
            return own;
        } else if (id.name().length() > MAX_CHARS || !isValid(id)) {
            // The name may be a password by mistake, so the log does not get it.
            throw invalid(
                    "an ACL has an entry of the scheme '" + id.scheme()
                            + "' that is not valid; a cell takes world:anyone, auth, digest:USER:HASH, sasl:NAME, x509:SUBJECT and ip:NETWORK");
        }
        return List.of(id);
    }

    private static boolean isValid(Id id) {
        String name = id.name();
        int colon = name.indexOf(':');
        return switch (id.scheme()) {
            case DIGEST -> colon >= 0 && colon == name.lastIndexOf(':') && !name.endsWith(":");
            case SASL -> SASL_NAME.matcher(name).matches();
            case X509 -> name.length() <= MAX_SUBJECT_CHARS && isSubject(name);
            case IP -> IpRange.of(name) != null;
            default -> id.equals(ANYONE);
        };
    }

    private static boolean isSubject(String name) {
        try {
            var _ = new X500Principal(name);
            return true;
        } catch (IllegalArgumentException wrong) {
            return false;
        }
    }

    private static ErrorReply invalid(String why) {
        return new ErrorReply(ErrorCode.INVALID_ACL, Reason.ACL, why);
    }

    /** Only who may change an ACL sees the hashes of its passwords. */
    public FrameWriter write(FrameWriter out, boolean showsHashes) {
        out.int32(entries.size());
        for (Entry entry : entries) {
            Id id = entry.id();
            out.int32(entry.permissions())
                    .text(id.scheme())
                    .text(
                            showsHashes || !id.scheme().equals(DIGEST)
                                    ? id.name()
                                    : id.name().replaceFirst(":.*", ":x"));
        }
        return out;
    }
}
