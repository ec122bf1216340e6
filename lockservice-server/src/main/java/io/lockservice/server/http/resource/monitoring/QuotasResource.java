package io.lockservice.server.http.resource.monitoring;

import static io.lockservice.settings.Setting.CALLS_MAX_OPEN;
import static io.lockservice.settings.Setting.QUOTAS_PRINCIPAL_REQUESTS;
import static io.lockservice.settings.Setting.QUOTAS_WATCHES;

import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.server.http.exchange.Exchange;
import io.lockservice.server.http.exchange.Query;
import io.lockservice.server.http.exchange.ServerContext;
import io.lockservice.server.http.resource.monitoring.QuotaReport.Quota;
import io.lockservice.server.security.Callers;
import io.lockservice.settings.Setting;
import io.lockservice.settings.Settings;
import io.lockservice.share.FairLimiter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** {@code GET /v1/quotas}: who uses how much of each quota and shared limit, as this replica knows it. */
public final class QuotasResource {
    private static final int USERS = 10;
    private static final int MAX_USERS = 100;

    private final ServerContext server;
    private final Settings settings;
    private final Callers callers;
    private final Map<String, FairLimiter> limits;

    /** {@code limits} are those of the HTTP server, by their names in the reply. */
    public QuotasResource(ServerContext server, Settings settings, Callers callers, Map<String, FairLimiter> limits) {
        this.server = server;
        this.settings = settings;
        this.callers = callers;
        this.limits = new TreeMap<>(limits);
    }

    public void show(Exchange exchange) {
        Query query = exchange.query();
        String named = query.principal();
        int users = (int) query.number("users", USERS, 1, MAX_USERS);
        query.finish();

        String principal = named != null || exchange.identity().isOperator()
                ? named
                : exchange.identity().principal();
        read(exchange, principal, new QuotaReport(users), "");
    }

    private void read(Exchange exchange, @Nullable String principal, QuotaReport report, String after) {
        exchange.read(new Request.GetUsage(principal, after), Long.MAX_VALUE, Reply.UsagePage.class, (answer, page) -> {
            report.add(page.uses());
            report.know(page.principals());
            if (page.next() != null) {
                read(exchange, principal, report, page.next());
                return;
            }
            report.add(server.quotas().uses(principal));
            limits.forEach((name, shares) -> report.add(shares.uses(name, principal)));
            report.know(principal == null ? server.quotas().principals() : List.of(principal));
            report.know(callers.withTokens());
            exchange.sendJson(200, answer, json -> {
                json.writeNumberField("replica", server.replicaId());
                json.writeStringField("principal", principal);
                report.write(json, quotas());
            });
        });
    }

    private List<Quota> quotas() {
        List<Quota> quotas = new ArrayList<>();
        long heapBytes = server.replica().status().heap().limitBytes();
        quotas.add(new Quota(Reply.Use.HEAP, heapBytes, false));
        quotas.add(new Quota(Reply.Use.OUTCOMES, heapBytes, false));
        for (Setting each : Setting.values()) {
            if (each.key().startsWith("quotas.")) {
                boolean isOfReplica = each == QUOTAS_PRINCIPAL_REQUESTS || each == QUOTAS_WATCHES;
                quotas.add(new Quota(each.key(), settings.get(each), isOfReplica));
            }
        }
        quotas.add(new Quota(CALLS_MAX_OPEN.key(), settings.get(CALLS_MAX_OPEN), true));
        quotas.add(new Quota(Reply.Use.KEEP_ALIVES, settings.get(CALLS_MAX_OPEN), true));
        limits.forEach((name, shares) -> quotas.add(new Quota(name, shares.limit(), true)));
        return quotas;
    }
}
