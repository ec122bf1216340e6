package io.lockservice.api;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

final class ProblemCodeTest {
    private static final String HEAD = "| status | `code` |\n| --- | --- |\n";
    private static final Pattern STATUS = Pattern.compile("\\d{3}");
    private static final Pattern CODE = Pattern.compile("`([a-z-]+)`");

    @Test
    void theDocumentationListsEachCodeOnceWithItsStatus() throws IOException {
        String document = Files.readString(Path.of("..", "docs", "using", "http.md"));
        int start = document.indexOf(HEAD) + HEAD.length();
        List<String> listed = new ArrayList<>();
        for (String row :
                document.substring(start, document.indexOf("\n\n", start)).split("\n", -1)) {
            String[] cells = row.split("\\|", -1);
            List<String> statuses =
                    STATUS.matcher(cells[1]).results().map(MatchResult::group).toList();
            List<String> codes = CODE.matcher(cells[2])
                    .results()
                    .map(found -> found.group(1))
                    .toList();
            // A row has one status for all of its codes, or one for each.
            for (int i = 0; i < codes.size(); i++) {
                listed.add(codes.get(i) + " " + statuses.get(statuses.size() == 1 ? 0 : i));
            }
        }
        List<String> codes = Arrays.stream(ProblemCode.values())
                .map(code -> code.label() + " " + code.status())
                .sorted()
                .toList();
        assertEquals(codes, listed.stream().sorted().toList());
    }

    @Test
    void theDocumentationListsTheRefusalsThatLeaveEarlierAttemptsOpen() throws IOException {
        String document = Files.readString(Path.of("..", "docs", "using", "http.md"));
        int start = document.indexOf("**Refusals before the log**");
        String paragraph = document.substring(start, document.indexOf("\n\n", start));
        assertEquals(
                Arrays.stream(ProblemCode.values())
                        .filter(ProblemCode::isBeforeLog)
                        .map(ProblemCode::label)
                        .sorted()
                        .toList(),
                CODE.matcher(paragraph)
                        .results()
                        .map(found -> found.group(1))
                        .sorted()
                        .toList());
    }
}
