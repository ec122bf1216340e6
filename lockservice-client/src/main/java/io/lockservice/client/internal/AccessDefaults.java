package io.lockservice.client.internal;

import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** How {@code lockctl} and {@code LockService} both read the variables that say where the cell is and who calls it. */
public final class AccessDefaults {
    /** The cell that the server starts without a configuration. */
    public static final String URLS = "http://127.0.0.1:7301,http://127.0.0.1:7302,http://127.0.0.1:7303";

    /** Includes quotes, because container engines keep the quotes in files of environment variables. */
    private static final Pattern BETWEEN = Pattern.compile("[,;\\s\"']+");

    private AccessDefaults() {}

    /** The URLs in a list. A text without any is returned whole, so that parsing it fails. */
    public static List<String> split(String list) {
        List<String> urls =
                BETWEEN.splitAsStream(list).filter(url -> !url.isEmpty()).toList();
        return urls.isEmpty() ? List.of(list) : urls;
    }

    /** The file of a certificate's key, unless the user names one. */
    public static Path keyOf(Path certificate) {
        String name = String.valueOf(certificate.getFileName());
        return certificate.resolveSibling(name.replaceFirst("\\.[^.]*$", "") + ".key");
    }
}
