package io.lockservice.client.cli.shell;

import java.nio.file.Path;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads a path for which no pipe can stand. It refuses a dash, which would leave secrets in a file that nobody expects. */
public final class NamedPath implements ITypeConverter<Path> {
    @Override
    public Path convert(String text) {
        if (text.equals("-")) {
            throw new TypeConversionException("this command cannot use a pipe; give a path, or ./- for that very name");
        }
        return Path.of(text);
    }
}
