package io.lockservice.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Links in the manual, and pointers to it from code and configuration, lead to files and headings that exist. */
final class ManualLinksTest {
    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
    private static final Pattern LINK = Pattern.compile("(?:]\\(|src=\")([^)\"#:]*)(?:#([^)\"]*))?[)\"]");
    private static final Pattern POINTER = Pattern.compile("\\b(docs/[\\w/-]+\\.md)(?:#([\\w-]+))?");
    private static final Pattern CODE_BLOCK = Pattern.compile("(?s)```.*?```");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)$");
    private static final Pattern KEPT_ANCHOR = Pattern.compile("<a id=\"([\\w-]+)\"></a>");

    /** The links in the alerts and messages of the previous release. Its replicas show them during an upgrade. */
    private static final String RELEASED_LINKS = """
            docs/reference/channel.md
            docs/reference/metrics.md
            docs/running/backup.md#schedule-backups
            docs/running/cell-id.md
            docs/running/cell-id.md#a-stranger
            docs/running/observers.md#an-observer-is-behind
            docs/running/point-in-time.md
            docs/running/repair.md
            docs/running/troubleshooting.md#a-certificate-expires
            docs/running/troubleshooting.md#a-clock-is-wrong
            docs/running/troubleshooting.md#a-lock-is-stuck
            docs/running/troubleshooting.md#a-replica-is-in-no-cell
            docs/running/troubleshooting.md#a-replica-or-the-leader-dies
            docs/running/troubleshooting.md#clients-stampede
            docs/running/troubleshooting.md#disk-full
            docs/running/troubleshooting.md#faults
            docs/running/troubleshooting.md#heap-full
            docs/running/troubleshooting.md#keys-cannot-be-fetched
            docs/running/troubleshooting.md#no-replica-may-fail
            docs/running/troubleshooting.md#clock-skew
            docs/running/troubleshooting.md#the-disk-slows-down
            docs/running/troubleshooting.md#the-leader-changes-often
            docs/running/troubleshooting.md#the-majority-is-lost
            docs/running/troubleshooting.md#the-network-splits
            docs/running/two-sites.md
            docs/using/health.md#see-what-is-wrong
            docs/using/health.md#when-checks-cannot-run
            docs/using/http-locks.md#wait-for-minutes
            docs/using/http.md
            docs/using/zookeeper-move.md
            docs/using/zookeeper.md
            """;

    @Test
    void everyLinkLeadsToAFileAndAHeading() throws IOException {
        List<String> broken = new ArrayList<>();
        for (Path page : files(".*\\.md")) {
            Matcher link = LINK.matcher(prose(page));
            while (link.find()) {
                Path target = link.group(1).isEmpty() ? page : page.resolveSibling(link.group(1));
                if (!leadsSomewhere(link, target)) {
                    broken.add(ROOT.relativize(page) + ": " + link.group());
                }
            }
        }
        assertEquals(List.of(), broken);
    }

    @Test
    void logLinesCommentsAndConfigurationNamePagesThatExist() throws IOException {
        List<String> broken = new ArrayList<>();
        for (Path file :
                files(".*\\.(java|go|py|ya?ml|json|xml|js|txt|service)|config/packages/(bin/.*|build|release|test)")) {
            Matcher pointer = POINTER.matcher(Files.readString(file));
            while (pointer.find()) {
                if (!leadsSomewhere(pointer, ROOT.resolve(pointer.group(1)))) {
                    broken.add(ROOT.relativize(file) + ": " + pointer.group());
                }
            }
        }
        assertEquals(List.of(), broken);
    }

    @Test
    void theLinksOfReleasedAlertsAndMessagesStillWork() throws IOException {
        List<String> broken = new ArrayList<>();
        for (String link : RELEASED_LINKS.lines().toList()) {
            Matcher pointer = POINTER.matcher(link);
            if (!pointer.matches() || !leadsSomewhere(pointer, ROOT.resolve(pointer.group(1)))) {
                broken.add(link);
            }
        }
        assertEquals(List.of(), broken, "keep the page, and keep the anchor with <a id=\"...\"></a>");
    }

    @Test
    void theIndexListsEveryPage() throws IOException {
        Path docs = ROOT.resolve("docs");
        String index = Files.readString(docs.resolve("README.md"));
        assertEquals(
                List.of(),
                files("docs/(using|running|reference|changing)/.*\\.md").stream()
                        .filter(page -> !index.contains("(" + relative(docs, page) + ")"))
                        .toList());
    }

    /** The second group of {@code link} is its anchor, if it has one. */
    private static boolean leadsSomewhere(Matcher link, Path target) throws IOException {
        String anchor = link.group(2);
        return Files.exists(target) && (anchor == null || anchors(target).contains(anchor));
    }

    /** Returns the anchors that GitHub gives the headings of a page, and those that the page sets itself. */
    private static List<String> anchors(Path page) throws IOException {
        String text = prose(page);
        Stream<String> headings = HEADING.matcher(text)
                .results()
                .map(heading -> heading.group(1)
                        .toLowerCase(Locale.ROOT)
                        .replaceAll("[^\\w -]", "")
                        .replace(' ', '-'));
        Stream<String> kept = KEPT_ANCHOR.matcher(text).results().map(anchor -> anchor.group(1));
        return Stream.concat(headings, kept).toList();
    }

    /** Returns the path from {@code folder} to {@code file} with slashes, also on Windows. */
    private static String relative(Path folder, Path file) {
        return folder.relativize(file).toString().replace(File.separatorChar, '/');
    }

    private static String prose(Path page) throws IOException {
        return CODE_BLOCK.matcher(Files.readString(page)).replaceAll("");
    }

    /** Returns the source files whose path in the repository matches {@code pattern}. */
    private static List<Path> files(String pattern) throws IOException {
        List<Path> found = new ArrayList<>();
        collect(ROOT, Pattern.compile(pattern), found);
        return found;
    }

    private static void collect(Path folder, Pattern wanted, List<Path> found) throws IOException {
        try (Stream<Path> entries = Files.list(folder)) {
            for (Path entry : entries.toList()) {
                String path = relative(ROOT, entry);
                if (Files.isDirectory(entry)) {
                    // Builds and running cells change these folders at any time.
                    if (!entry.endsWith("target")
                            && !entry.endsWith("node_modules")
                            && !path.equals("data")
                            && !path.startsWith(".")) {
                        collect(entry, wanted, found);
                    }
                } else if (wanted.matcher(path).matches()) {
                    found.add(entry);
                }
            }
        }
    }
}
