package io.lockservice.suites;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Names of tests. The name of a group, or of a class within a group, stands for all its tests. */
record Names(List<String> all) {
    /** Reads a file in which the indented lines are names, and the others are text. */
    static Names read(Path file) throws IOException {
        return new Names(Files.readAllLines(file).stream()
                .filter(line -> line.startsWith(" ") && !line.isBlank())
                .map(String::strip)
                .toList());
    }

    boolean hasTest(String test) {
        return all.stream()
                .anyMatch(name -> test.equals(name) || test.startsWith(name + "#") || test.startsWith(name + "."));
    }

    boolean hasTestOf(Group group) {
        return all.stream().anyMatch(name -> Group.of(name).equals(group.name()));
    }
}
