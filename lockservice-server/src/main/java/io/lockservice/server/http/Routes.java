package io.lockservice.server.http;

import static io.lockservice.server.http.exchange.Route.Trait.ANY_TYPE;
import static io.lockservice.server.http.exchange.Route.Trait.COUNTED_BY_BODY;
import static io.lockservice.server.http.exchange.Route.Trait.HANDSHAKE;
import static io.lockservice.server.http.exchange.Route.Trait.KEEP_ALIVE;
import static io.lockservice.server.http.exchange.Route.Trait.NO_HEAD;
import static io.lockservice.server.http.exchange.Route.Trait.OPENS_SESSION;
import static io.lockservice.server.http.exchange.Route.Trait.OPERATORS;
import static io.lockservice.server.http.exchange.Route.Trait.OWN_CONNECTION;
import static io.lockservice.server.http.exchange.Route.Trait.PROBE;
import static io.lockservice.server.http.exchange.Route.Trait.PUBLIC;
import static io.lockservice.server.http.exchange.Route.Trait.QUERY;
import static io.lockservice.server.http.exchange.Route.Trait.SECRET_ID;
import static io.lockservice.server.http.exchange.Route.Trait.URGENT;
import static io.vertx.core.http.HttpMethod.DELETE;
import static io.vertx.core.http.HttpMethod.GET;
import static io.vertx.core.http.HttpMethod.POST;
import static io.vertx.core.http.HttpMethod.PUT;

import io.lockservice.server.admission.Admission;
import io.lockservice.server.http.channel.Channels;
import io.lockservice.server.http.console.ConsoleResource;
import io.lockservice.server.http.exchange.Route;
import io.lockservice.server.http.exchange.ServerContext;
import io.lockservice.server.http.resource.ChannelResource;
import io.lockservice.server.http.resource.OpenApiResource;
import io.lockservice.server.http.resource.ProblemsResource;
import io.lockservice.server.http.resource.acl.AclCheckResource;
import io.lockservice.server.http.resource.acl.AclRulesResource;
import io.lockservice.server.http.resource.acl.AclsResource;
import io.lockservice.server.http.resource.acl.UpgradeResource;
import io.lockservice.server.http.resource.acl.WhoamiResource;
import io.lockservice.server.http.resource.cell.CellReplicas;
import io.lockservice.server.http.resource.cell.CellResource;
import io.lockservice.server.http.resource.cell.CheckpointDownload;
import io.lockservice.server.http.resource.cell.MemberList;
import io.lockservice.server.http.resource.event.EventsResource;
import io.lockservice.server.http.resource.history.HistoryResource;
import io.lockservice.server.http.resource.history.RollbackResource;
import io.lockservice.server.http.resource.job.JobMetrics;
import io.lockservice.server.http.resource.job.JobsResource;
import io.lockservice.server.http.resource.job.RunsResource;
import io.lockservice.server.http.resource.lock.HandlesResource;
import io.lockservice.server.http.resource.lock.LocksResource;
import io.lockservice.server.http.resource.lock.SequencersResource;
import io.lockservice.server.http.resource.lock.SessionsResource;
import io.lockservice.server.http.resource.monitoring.HealthResource;
import io.lockservice.server.http.resource.monitoring.MayStopResource;
import io.lockservice.server.http.resource.monitoring.MetricsResource;
import io.lockservice.server.http.resource.monitoring.QuotasResource;
import io.lockservice.server.http.resource.monitoring.RequestStatsResource;
import io.lockservice.server.http.resource.monitoring.ServiceMetrics;
import io.lockservice.server.http.resource.node.FilesResource;
import io.lockservice.server.http.resource.node.NodesResource;
import io.lockservice.server.http.resource.node.TransactionsResource;
import io.lockservice.server.http.resource.service.DiscoveryResource;
import io.lockservice.server.http.resource.service.Drains;
import io.lockservice.server.http.resource.service.InstanceWrites;
import io.lockservice.server.http.resource.service.LeaderWrites;
import io.lockservice.server.http.resource.service.ServiceLists;
import io.lockservice.server.http.resource.service.ServicesResource;
import io.lockservice.server.http.route.RouteTable;
import io.lockservice.server.registry.ServiceView;

/** All routes of the server, for HTTP and for channels. {@code OpenApiTest} compares them with {@code openapi.yaml}. */
final class Routes {
    private Routes() {}

    static RouteTable table(
            HttpSettings settings,
            ServerContext server,
            Admission admission,
            HttpMetrics httpMetrics,
            ServiceView view,
            Channels channels) {
        var locks = new LocksResource(settings.cell(), view::hasTeamRights, server.replica());
        var sessions = new SessionsResource(settings.cell(), settings::url, server.replica());
        var channel = new ChannelResource(channels);
        var events = new EventsResource(server.replica());
        var handles = new HandlesResource();
        var jobs = new JobsResource(settings.cell(), server.replica());
        var runs = new RunsResource(server.replica());
        var services = new ServicesResource(view);
        var instances = new InstanceWrites(view, settings.cell(), settings.checkNetworks());
        var drains = new Drains(view);
        var discovery = new DiscoveryResource(view);
        var aclCheck = new AclCheckResource(
                admission.authenticator(), settings.replica(), admission.anonymous(), server.replica());
        var cell = new CellResource(
                settings.cell(),
                settings.version(),
                admission.authenticator(),
                settings.values(),
                server.replica()::status,
                view::uncheckedInstances,
                httpMetrics::link);
        var backups = new CheckpointDownload(settings.cell());
        var history = new RequestStatsResource(settings.replica(), httpMetrics::history);
        var quotas = new QuotasResource(admission, settings.replica(), settings.values());
        var health = new HealthResource(server.replica());
        var mayStop = new MayStopResource(admission, server.replica(), settings.replica(), settings.values());
        var metrics = new MetricsResource(
                httpMetrics::text,
                new ServiceMetrics(view, settings.cell(), settings.replica()),
                new JobMetrics(settings.cell(), settings.replica(), server.replica()));
        // The router tries one path after the other, so the busiest come first.
        return new RouteTable(
                new Route(GET, "/v1/files/{name}", FilesResource::read, QUERY, ANY_TYPE),
                new Route(PUT, "/v1/files/{name}", FilesResource::write, QUERY),
                new Route(GET, "/v1/locks/{name}", locks::show, QUERY),
                new Route(PUT, "/v1/locks/{name}", locks::acquire, QUERY),
                new Route(DELETE, "/v1/locks/{name}", locks::release, QUERY, URGENT),
                new Route(POST, "/v1/sessions/{session}/keepalive", sessions::keepAlive, SECRET_ID, URGENT, KEEP_ALIVE),
                new Route(GET, "/v1/nodes/{name}", NodesResource::show, QUERY),
                new Route(PUT, "/v1/nodes/{name}", NodesResource::make, QUERY),
                new Route(DELETE, "/v1/nodes/{name}", NodesResource::delete, QUERY, URGENT),
                new Route(POST, "/v1/txn", TransactionsResource::transact, COUNTED_BY_BODY),
                new Route(POST, "/v1/sequencers/check", SequencersResource::check, QUERY),
                new Route(GET, "/v1/events", events::get, QUERY, ANY_TYPE, NO_HEAD),
                new Route(GET, "/v1/services/{service}", services::show, QUERY, ANY_TYPE),
                new Route(GET, "/v1/services/{service}/{instance}", services::showInstance, QUERY),
                new Route(PUT, "/v1/services/{service}/{instance}", instances::register),
                new Route(DELETE, "/v1/services/{service}/{instance}", instances::deregister, URGENT),
                new Route(PUT, "/v1/services/{service}/{instance}/drain", drains::drain),
                new Route(DELETE, "/v1/services/{service}/{instance}/drain", drains::undrain, URGENT),
                new Route(PUT, "/v1/services/{service}/{instance}/leader", new LeaderWrites(view)::advertise),
                new Route(GET, "/v1/services", exchange -> ServiceLists.list(exchange, view), QUERY),
                new Route(GET, "/v1/discovery/prometheus", discovery::prometheus, QUERY),
                new Route(GET, "/v1/discovery/traefik", discovery::traefik, QUERY),
                new Route(POST, "/v1/jobs/{name}", runs::begin),
                new Route(PUT, "/v1/jobs/{name}", runs::finish),
                new Route(GET, "/v1/jobs/{name}", jobs::show, QUERY),
                new Route(GET, "/v1/jobs", jobs::list, QUERY),
                new Route(GET, "/v1/sessions", sessions::list, QUERY),
                new Route(POST, "/v1/sessions", sessions::open, OPENS_SESSION),
                new Route(GET, "/v1/sessions/{session}", sessions::show, SECRET_ID, QUERY),
                new Route(DELETE, "/v1/sessions/{session}", sessions::close, SECRET_ID, QUERY, URGENT),
                new Route(POST, "/v1/handles", handles::open),
                new Route(DELETE, "/v1/handles/{handle}", handles::close, SECRET_ID, URGENT),
                new Route(GET, "/v1/locks", locks::list, QUERY),
                new Route(GET, "/v1/channel", channel::open, HANDSHAKE, OWN_CONNECTION, ANY_TYPE, NO_HEAD),
                new Route(GET, "/v1/whoami", new WhoamiResource(server.replica())::show, QUERY),
                new Route(GET, "/v1/history/{name}", HistoryResource::list, QUERY),
                new Route(DELETE, "/v1/history/{name}", HistoryResource::erase, URGENT),
                new Route(GET, "/v1/history-rules", HistoryResource::listRules, QUERY),
                new Route(PUT, "/v1/history-rules/{name}", HistoryResource::setRule),
                new Route(DELETE, "/v1/history-rules/{name}", HistoryResource::removeRule, URGENT),
                new Route(POST, "/v1/rollback/{name}", RollbackResource::rollBack),
                new Route(GET, "/v1/acls/{name}", AclsResource::show, QUERY),
                new Route(
                        PUT,
                        "/v1/acls/{name}",
                        exchange -> AclsResource.set(
                                exchange, server.replica().status().deniesByDefault()),
                        QUERY),
                new Route(GET, "/v1/acl-rules", AclRulesResource::list),
                new Route(PUT, "/v1/acl-rules/{name}", AclRulesResource::set),
                new Route(DELETE, "/v1/acl-rules/{name}", AclRulesResource::remove, URGENT),
                new Route(GET, "/v1/acl-check", aclCheck::show),
                new Route(GET, "/v1/cell", cell::show, QUERY),
                new Route(GET, "/v1/cell/history", history::show),
                new Route(GET, "/v1/cell/checkpoint", backups::download, OPERATORS, OWN_CONNECTION, QUERY, ANY_TYPE),
                new Route(POST, "/v1/cell/leader", CellReplicas::moveLeader),
                new Route(POST, "/v1/cell/upgrade/finish", new UpgradeResource(aclCheck)::finish, OPERATORS, QUERY),
                new Route(GET, "/v1/cell/replicas", new MemberList()::show, QUERY),
                new Route(POST, "/v1/cell/replicas", CellReplicas::add),
                new Route(DELETE, "/v1/cell/replicas/{id}", CellReplicas::remove, QUERY, URGENT),
                new Route(POST, "/v1/cell/replicas/{id}/promote", CellReplicas::promote),
                new Route(POST, "/v1/cell/replicas/{id}/demote", CellReplicas::demote),
                new Route(GET, "/v1/quotas", quotas::show, QUERY),
                new Route(GET, "/health/live", health::live, PUBLIC, PROBE, ANY_TYPE),
                new Route(GET, "/health/ready", health::ready, PUBLIC, PROBE, ANY_TYPE),
                // No probe, because it waits, and must not occupy the connections that are kept for probes.
                new Route(GET, "/health/may-stop", mayStop::ask, PUBLIC, QUERY, ANY_TYPE),
                new Route(GET, "/metrics", metrics::show, ANY_TYPE),
                new Route(GET, "/problems/{code}", ProblemsResource::explain, PUBLIC, ANY_TYPE),
                new Route(GET, "/openapi.yaml", OpenApiResource::show, PUBLIC, ANY_TYPE),
                new Route(GET, "/", ConsoleResource::send, PUBLIC, ANY_TYPE),
                new Route(GET, "/console/{file}", ConsoleResource::send, PUBLIC, ANY_TYPE));
    }
}
