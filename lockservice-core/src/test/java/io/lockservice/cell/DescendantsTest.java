package io.lockservice.cell;

import static io.lockservice.cell.Teams.A;
import static io.lockservice.cell.Teams.B;
import static io.lockservice.cell.Teams.set;
import static io.lockservice.cell.Teams.write;
import static io.lockservice.cell.TestCell.assertFailed;
import static io.lockservice.cell.TestCell.content;
import static io.lockservice.cell.TestCell.name;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.codec.ReplySize;
import io.lockservice.cell.read.Descendants;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class DescendantsTest {
    private final Teams teams = Teams.closed();

    private void files(String... names) {
        Stream.of(names).forEach(each -> teams.may(A, write(each, each)));
    }

    private Reply.Descendants page(String principal, String contains, int limit, String after) {
        return (Reply.Descendants)
                teams.may(principal, new Request.ListDescendants(name("t"), contains, true, limit, after));
    }

    private static List<String> names(Reply.Descendants page) {
        return page.descendants().stream()
                .map(each -> each.stat().name().substring("/ls/test/t/".length()))
                .toList();
    }

    private List<String> all(String principal, String contains, int limit) {
        List<String> all = new ArrayList<>();
        for (String after = ""; after != null; ) {
            Reply.Descendants page = page(principal, contains, limit, after);
            all.addAll(names(page));
            after = page.next();
        }
        return all;
    }

    @Test
    void pagesOfAnySizeHaveTheTreeAndNoneOfItsNeighbours() {
        files("t/a/b/c", "t/a.txt", "t/a0", "t/\u00e9", "t.txt", "t0", "t2/x");

        for (int limit = 1; limit <= 7; limit++) {
            assertEquals(List.of("a", "a.txt", "a/b", "a/b/c", "a0", "\u00e9"), all(B, "", limit));
        }
        assertNull(page(B, "", 6, "").next());
    }

    @Test
    void onlyFilesHaveContentAndOnlyOnRequest() {
        files("t/d/f");

        assertNull(page(B, "", 9, "").descendants().get(0).content());
        assertEquals(content("t/d/f"), page(B, "", 9, "").descendants().get(1).content());
        Reply bare = teams.may(B, new Request.ListDescendants(name("t"), "", false, 9, ""));
        assertNull(((Reply.Descendants) bare).descendants().get(1).content());
    }

    @Test
    void aFileHasNoDescendantsAndAMissingNodeIsRefused() {
        assertFailed(ProblemCode.NO_SUCH_NODE, teams.ask(B, new Request.ListDescendants(name("t"), "", false, 9, "")));
        files("t");
        assertEquals(List.of(), all(B, "", 9));
    }

    @Test
    void aSearchIgnoresCaseAndTheNameOfTheTop() {
        files("t/Caf\u00c9/menu", "t/other", "t/x");

        assertEquals(List.of("Caf\u00c9", "Caf\u00c9/menu"), all(B, "caf\u00e9", 1));
        assertEquals(List.of("Caf\u00c9/menu"), all(B, "\u00e9/M", 9));
        assertEquals(List.of("other"), all(B, "t", 9));
    }

    @Test
    void aSearchLooksAtALimitedNumberOfNodes() {
        for (int i = 0; i < Descendants.MAX_EXAMINED; i++) {
            files("t/" + i);
        }
        files("t/last");

        Reply.Descendants first = page(B, "last", 9, "");
        assertEquals(List.of(), names(first));
        assertEquals("999", first.next());
        assertEquals(List.of("last"), all(B, "last", 9));
    }

    @Test
    void contentsEndAPageButOneFileAlwaysFits() {
        teams.may(A, write("t/a", "x".repeat(ReplySize.PAGE_BYTES / 2)));
        teams.may(A, write("t/b", "x".repeat(2 * ReplySize.PAGE_BYTES)));
        teams.may(A, write("t/c", ""));

        assertEquals(List.of("a"), names(page(B, "", 9, "")));
        assertEquals(List.of("b"), names(page(B, "", 9, "a")));
        assertEquals(List.of("a", "b", "c"), all(B, "", 9));
    }

    @Test
    void aNodeThatTheCallerMayNotReadLooksAsInAListOfChildren() {
        files("t/closed/open", "t/secret");
        teams.may(A, set("t/closed", A, A, A));
        teams.may(A, set("t/secret", A, A, A));

        Reply.Children children = (Reply.Children) teams.may(B, new Request.ListChildren(name("t"), 9, ""));
        assertEquals(
                children.children().stream()
                        .map(stat -> new Reply.Descendant(stat, false, null))
                        .toList(),
                page(B, "", 9, "").descendants());
        assertEquals(List.of("closed", "closed/open", "secret"), all(A, "", 9));
        teams.mayNot(B, new Request.ListDescendants(name("t/closed"), "", false, 9, ""));
    }

    @Test
    void noSearchAndNoCursorDependsOnWhatIsHidden() {
        files("t/closed.txt", "t/z");
        teams.may(A, new Request.MakeDirectory(name("t/closed"), false, false));
        teams.may(A, set("t/closed", A, A, A));
        List<String> before = probes();

        files("t/closed/open/plan");
        teams.may(A, Teams.setTree("t/closed/open", B));
        for (int i = 0; i <= Descendants.MAX_EXAMINED; i++) {
            files("t/closed/plan" + i);
        }

        assertEquals(before, probes());
    }

    private List<String> probes() {
        List<String> seen = new ArrayList<>();
        for (String after : List.of("", "closed", "closed.txt", "closed/open", "closed/open/a", "closed/plan1")) {
            for (String contains : List.of("", "plan", "closed/", "z")) {
                for (int limit = 1; limit <= 3; limit++) {
                    Reply.Descendants page = page(B, contains, limit, after);
                    seen.add(names(page) + " " + page.next());
                }
            }
        }
        return seen;
    }
}
