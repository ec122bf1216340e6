package io.lockservice.client.released;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.InputStream;
import java.io.PrintStream;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** Scripts that call the {@code lockctl} of the newest release still find its commands and options. */
class ReleasedOptionsTest {
    @Test
    void noCommandOrOptionIsMissing() throws Exception {
        try (ReleasedClasses released = new ReleasedClasses(Collections.max(ReleasedClasses.versions()))) {
            Set<String> lost = options(released);
            assertTrue(lost.contains("lockctl import --dry-run"), "nothing was compared");
            lost.removeAll(options(getClass().getClassLoader()));
            assertEquals(Set.of(), lost);
        }
    }

    private static Set<String> options(ClassLoader loader) throws ReflectiveOperationException {
        Class<?> console = loader.loadClass("io.lockservice.client.cli.shell.Console");
        Class<?> lockctl = loader.loadClass("io.lockservice.client.cli.Lockctl");
        Constructor<?> create = lockctl.getDeclaredConstructor(console);
        Method line = lockctl.getDeclaredMethod("line", String[].class);
        create.setAccessible(true);
        line.setAccessible(true);
        Object streams = console.getConstructor(
                        InputStream.class, PrintStream.class, PrintStream.class, Map.class, boolean.class)
                .newInstance(InputStream.nullInputStream(), System.out, System.err, Map.of(), false);
        Set<String> options = new TreeSet<>();
        add("lockctl", (CommandLine) line.invoke(create.newInstance(streams), (Object) new String[0]), options);
        return options;
    }

    private static void add(String command, CommandLine line, Set<String> options) {
        options.add(command);
        line.getCommandSpec().optionsMap().keySet().forEach(option -> options.add(command + " " + option));
        line.getSubcommands().forEach((name, below) -> add(command + " " + name, below, options));
    }
}
