package io.lockservice.client.released;

import io.lockservice.process.Release;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** The Python, Go and Node clients and the chart of one release. */
public record ReleasedSources(int version) {
    /** Earlier releases had neither these clients nor the chart. */
    private static final int FIRST_VERSION = 8;

    public static List<ReleasedSources> all() {
        return List.of(Release.PREVIOUS).stream()
                .filter(release -> release.version() >= FIRST_VERSION)
                .map(release -> new ReleasedSources(release.version()))
                .toList();
    }

    /** Copies the contents of one of the repository's directories, such as {@code lockservice-client/go}, into {@code target}. */
    public void unpack(String directory, Path target) throws IOException {
        Release.PREVIOUS.copy(directory, target);
    }
}
