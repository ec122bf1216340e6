package io.lockservice.client.engine;

import io.lockservice.client.credentials.BearerToken;
import io.lockservice.client.transport.Address;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * The settings that a client needs while it runs: an unchangeable copy of its options, which document them. Times are in
 * milliseconds.
 *
 * @param addresses the configured addresses, at least one
 * @param token for channels, and for calls to {@link #isTrusted trusted} addresses
 * @param cellId the only cell to use; empty for the first that serves
 * @param cellChanges gets a warning when the client follows another cell
 */
public record Settings(
        List<Address> addresses,
        BearerToken token,
        long operationTimeoutMs,
        long attemptTimeoutMs,
        long maxBackoffMs,
        int driftPercent,
        boolean followLeader,
        UnaryOperator<Address> addressTranslator,
        String cellId,
        Consumer<String> cellChanges) {
    /** Whether the token may be sent to this address. */
    boolean isTrusted(Address address) {
        return address.isTrusted(addresses);
    }

    /** Whether calls may go to this address, possibly without the token. */
    boolean isAllowed(Address address) {
        return isTrusted(address) || addresses.contains(address);
    }

    /** Without the token, which must not reach a log. */
    @Override
    public String toString() {
        return "settings for " + addresses;
    }
}
