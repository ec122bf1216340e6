package io.lockservice.client.cli.acl;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Name;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.LockServiceException;
import io.lockservice.client.calls.AclApi;
import io.lockservice.client.calls.ServiceApi;
import io.lockservice.client.cli.shell.CommandFailure;
import io.lockservice.client.cli.shell.Shell;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Warns that new ACLs hide a registered service from DNS. Its callers would only see that its name does not exist. */
final class HiddenServices {
    private static final String DIRECTORY = "/ls/local/" + Name.SERVICES + "/";

    private HiddenServices() {}

    /** Names the first service that has got the ACLs {@code read} through one of these nodes or rules. */
    static void warn(Shell shell, LockServiceClient client, List<String> names, @Nullable String read)
            throws InterruptedException {
        List<String> prefixes = names.stream()
                .map(HiddenServices::prefix)
                .filter(prefix -> DIRECTORY.startsWith(prefix) || prefix.startsWith(DIRECTORY))
                .toList();
        try {
            if (read == null || prefixes.isEmpty() || listsAnonymous(shell, client, read)) {
                return;
            }
            for (ServiceApi.Count each :
                    shell.all(client, ServiceApi.listServices(""), ServiceApi.ServicePage::services)) {
                String node = DIRECTORY + each.name();
                // A more specific rule may have spared the service.
                if (prefixes.stream().anyMatch((node + "/")::startsWith)
                        && read.equals(shell.call(client, AclApi.getAcls(node)).read())) {
                    shell.console()
                            .note("DNS leaves out services with these ACLs, such as " + each.name()
                                    + ". If callers find them by DNS, add to --read an ACL that lists "
                                    + ClientCall.ANONYMOUS);
                    return;
                }
            }
        } catch (LockServiceException | CommandFailure unknown) {
            // The change is made, so the command must succeed although its caller may not read all this.
        }
    }

    /** What the names at and below {@code name} begin with, if each has a slash at its end. */
    private static String prefix(String name) {
        String local = name.replaceFirst("^/ls/[^/]+", "/ls/local");
        return local.endsWith("*") ? local.substring(0, local.length() - 1) : local + "/";
    }

    private static boolean listsAnonymous(Shell shell, LockServiceClient client, String acls)
            throws InterruptedException {
        for (String acl : AclFile.in(acls)) {
            if (AclFile.read(shell, client, acl).principals().contains(ClientCall.ANONYMOUS)) {
                return true;
            }
        }
        return false;
    }
}
