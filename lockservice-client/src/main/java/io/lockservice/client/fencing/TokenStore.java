package io.lockservice.client.fencing;

import java.io.IOException;
import java.util.Map;

/**
 * Keeps the tokens of a {@link TokenGuard} across restarts of the resource. Without them, the guard would admit a former holder
 * after a restart. It is best to store them together with the resource's own data, so that one cannot be lost or restored
 * without the other.
 */
public interface TokenStore {
    /**
     * Returns the saved token of every resource. Called once, before the first {@link #save}.
     *
     * @throws IOException if the tokens cannot be read or are damaged; never return an empty map instead
     */
    Map<String, Long> load() throws IOException;

    /**
     * Saves {@code token} as the largest token of {@code resource}, replacing a smaller one. Once this method returns, the token must
     * survive a process crash or a power failure. Calls may be concurrent, but never for the same resource.
     *
     * @throws IOException if the token may not have been saved. The {@link TokenGuard} then refuses the current request, and retries the
     *     save on the next request
     */
    void save(String resource, long token) throws IOException;
}
