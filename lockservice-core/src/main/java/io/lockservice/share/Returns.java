package io.lockservice.share;

import io.lockservice.api.Request;

/** Knows the requests that give something back. No quota or rate refuses them, and they may use the reserve of a shared limit. */
public final class Returns {
    private Returns() {}

    /** Whether the request releases, deletes or closes something, and writes nothing else. */
    public static boolean is(Request request) {
        if (request instanceof Request.Transaction all) {
            return !all.onlyReads() && all.operations().allMatch(each -> !(each instanceof Request.Write) || is(each));
        }
        return request instanceof Request.Release
                || request instanceof Request.ForceRelease
                || request instanceof Request.DeleteNode
                || request instanceof Request.CloseHandle
                || request instanceof Request.CloseSession;
    }
}
