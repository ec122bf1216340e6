package io.lockservice.server.storage.journal;

import java.io.IOException;

/** The disk has no space to prepare a file. The file contained no data yet, so the operation can be retried. */
final class DiskFullException extends IOException {
    private static final long serialVersionUID = 1L;

    DiskFullException(String what, IOException cause) {
        super(what, cause);
    }

    DiskFullException(String what) {
        super(what);
    }
}
