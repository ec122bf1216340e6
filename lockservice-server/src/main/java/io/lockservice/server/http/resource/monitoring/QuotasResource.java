package io.lockservice.server.http.resource.monitoring;

import static io.lockservice.settings.Setting.CALLS_MAX_OPEN;
import static io.lockservice.settings.Setting.QUOTAS_PRINCIPAL_REQUESTS;
import static io.lockservice.settings.Setting.QUOTAS_WATCHES;

import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.replica.ReplicaStatus;
import io.lockservice.server.admission.Admission;
import io.lockservice.server.admission.Limit;
import io.lockservice.server.http.exchange.Exchange;
import io.lockservice.server.http.request.Query;
import io.lockservice.server.http.resource.monitoring.QuotaReport.Quota;
import io.lockservice.settings.Setting;
import io.lockservice.settings.Settings;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** {@code GET /v1/quotas}: who uses how much of each quota and shared limit, as this replica knows it. */
public final class QuotasResource {
    private static final int USERS = 10;
    private static final int MAX_USERS = 100;

    private final Admission admission;
    private final int replicaId;
    private final Settings settings;

    /** The resource of the replica behind {@code admission}. */
    public QuotasResource(Admission admission, int replicaId, Settings settings) {
        this.admission = admission;
        this.replicaId = replicaId;
        this.settings = settings;
    }

    public void show(Exchange exchange) {
        Query query = exchange.query();
        String named = query.principal();
        int users = (int) query.number("users", USERS, 1, MAX_USERS);
        query.finish();

        String principal = named != null || exchange.caller().identity().isOperator()
                ? named
                : exchange.caller().identity().principal();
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
            report.add(admission.uses(principal));
            report.know(principal == null ? admission.principals() : List.of(principal));
            report.know(admission.authenticator().withTokens());
            exchange.sendJson(200, answer, json -> {
                json.writeNumberProperty("replica", replicaId);
                json.writeStringProperty("principal", principal);
                report.write(json, quotas());
            });
        });
    }

    private List<Quota> quotas() {
        List<Quota> quotas = new ArrayList<>();
        ReplicaStatus.Heap heap = admission.replica().status().heap();
        quotas.add(new Quota(Reply.Use.HEAP, heap.limitBytes(), false));
        quotas.add(new Quota(Reply.Use.OUTCOMES, heap.limitBytes(), false));
        quotas.add(new Quota(Reply.Use.HISTORY, heap.historyLimitBytes(), false));
        for (Setting each : Setting.values()) {
            if (each.key().startsWith("quotas.") && each != QUOTAS_WATCHES) {
                quotas.add(new Quota(each.key(), settings.get(each), each == QUOTAS_PRINCIPAL_REQUESTS));
            }
        }
        quotas.add(new Quota(CALLS_MAX_OPEN.key(), settings.get(CALLS_MAX_OPEN), true));
        quotas.add(new Quota(Reply.Use.KEEP_ALIVES, settings.get(CALLS_MAX_OPEN), true));
        for (Limit each : Limit.values()) {
            quotas.add(new Quota(each.key(), admission.size(each), true));
        }
        return quotas;
    }
}
