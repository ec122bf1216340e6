package io.lockservice.server.http.resource.service;

import io.lockservice.api.Answer;
import io.lockservice.api.Condition;
import io.lockservice.api.InstanceMark;
import io.lockservice.api.Name;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.ProblemException;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.check.Check;
import io.lockservice.replica.Input;
import io.lockservice.server.http.exchange.Exchange;
import io.lockservice.server.http.resource.Replies;
import io.lockservice.server.networks.Networks;
import io.lockservice.server.registry.DnsLabel;
import io.lockservice.server.registry.InstanceFiles;
import io.lockservice.server.registry.InstanceFiles.Registration;
import io.lockservice.server.registry.ServiceInstance;
import io.lockservice.server.registry.ServiceView;
import io.lockservice.wire.Feature;
import java.net.InetAddress;
import java.util.function.Consumer;

/** Registers, removes and drains the instances of services. The cell checks instances only in {@code checkNetworks}. */
public record InstanceWrites(ServiceView view, String cell, Networks checkNetworks) {

    public void register(Exchange exchange) {
        Name name = instanceIn(exchange.nameBelow(ServicesResource.DIRECTORY));
        exchange.withJson(fields -> {
            if (!fields.has("check")) {
                exchange.session().require();
            }
            ServiceInstance instance = ServiceJson.read(fields);
            Request inSession = new Request.Register(name, instance.toContent());
            if (instance.check() != null) {
                checkTarget(name, instance);
            }
            if (!exchange.session().exists()) {
                whenCurrent(exchange, name, answer -> write(exchange, name, instance, withoutSession(name, instance)));
            } else if (instance.check() == null && instance.health().isUp()) {
                write(exchange, name, instance, inSession);
            } else {
                exchange.read(
                        new Request.GetCell(), Input.Called.LINEARIZABLE, Reply.CellState.class, (answer, state) -> {
                            requireStatuses(answer);
                            write(exchange, name, instance, inSession);
                        });
            }
        });
    }

    private static Name instanceIn(Name name) {
        if (InstanceMark.of(name) != null) {
            throw new ProblemException(
                    ProblemCode.BAD_NAME, "ids that begin with .drain: or .check: are the cell's own; choose another");
        }
        return name;
    }

    /** A host name can only be judged when it is checked, because its address may change. */
    private void checkTarget(Name name, ServiceInstance instance) {
        InetAddress address = Networks.literal(instance.address());
        if (checkNetworks.isEmpty()) {
            throw Replies.badField(
                    "check",
                    "this cell checks nothing; an operator must name networks in checks.allowedNetworks of cell.yaml");
        } else if (address != null && !checkNetworks.contains(address)) {
            throw Replies.badField(
                    "address",
                    "the cell may not check this address; an operator must add it to checks.allowedNetworks of cell.yaml");
        }
        markOf(name, InstanceMark.CHECK);
    }

    private Request withoutSession(Name name, ServiceInstance instance) {
        Registration there = view.files(name).registration();
        if (there != null && there.session() != null) {
            throw new ProblemException(
                    ProblemCode.NODE_EXISTS,
                    "'" + name + "' is registered in a session; choose another name, or delete it first");
        }
        return new Request.WriteFile(name, instance.toContent(), Condition.NONE, true, false);
    }

    private void write(Exchange exchange, Name name, ServiceInstance instance, Request write) {
        String service = serviceOf(name).leaf();
        exchange.command(
                write,
                Reply.Written.class,
                (answer, written) -> exchange.sendJson(written.created() ? 201 : 200, answer, json -> {
                    InstanceFiles files = view.files(name).with(new Registration(instance, written.stat()));
                    json.writeStringField("service", service);
                    Check.present(files.shown(name.leaf()), "the files have a registration")
                            .writeFields(json);
                    // The DNS name can differ from the registered one, so the client has to learn it.
                    json.writeStringField(
                            "dns", view.isInDns(name) ? DnsLabel.ofInstance(cell, service, name.leaf()) : null);
                }));
    }

    public void deregister(Exchange exchange) {
        Name name = exchange.nameBelow(ServicesResource.DIRECTORY);
        Condition condition = exchange.preconditions().ofDelete();
        Replies.command(exchange, new Request.DeleteNode(name, false, condition));
    }

    public void drain(Exchange exchange) {
        Name name = drained(exchange);
        Name mark = markOf(name, InstanceMark.DRAIN);
        exchange.withJson(fields -> {
            String given = ServiceJson.reason(fields);
            String reason = given.isEmpty() ? exchange.reason() : given;
            fields.finish();
            whenCurrent(exchange, name, answer -> {
                requireKnown(name);
                Replies.command(
                        exchange,
                        new Request.WriteFile(mark, InstanceFiles.drainContent(reason), Condition.NONE, true, false));
            });
        });
    }

    public void undrain(Exchange exchange) {
        Name name = drained(exchange);
        whenCurrent(exchange, name, answer -> {
            if (requireKnown(name).drain() == null) {
                exchange.sendNothing(204, answer);
            } else {
                Replies.command(
                        exchange, new Request.DeleteNode(InstanceMark.DRAIN.beside(name), false, Condition.NONE));
            }
        });
    }

    /** The instance in a path that ends with {@code /drain}. */
    private static Name drained(Exchange exchange) {
        return instanceIn(
                Check.present(exchange.nameBelow(ServicesResource.DIRECTORY).parent(), "the path has an instance"));
    }

    /** A mistyped id must not look like a successful drain. */
    private InstanceFiles requireKnown(Name name) {
        InstanceFiles files = view.files(name);
        if (files.registration() == null && files.drain() == null) {
            throw new ProblemException(
                    ProblemCode.NO_SUCH_NODE,
                    "the service '" + serviceOf(name).leaf() + "' has no instance '" + name.leaf()
                            + "'; list its instances with status=any");
        }
        return files;
    }

    private static Name markOf(Name instance, InstanceMark mark) {
        if (!mark.fitsBeside(instance)) {
            throw new ProblemException(
                    ProblemCode.BAD_NAME, "an instance that is checked or drained needs an id of at most 248 bytes");
        }
        return mark.beside(instance);
    }

    /** Continues once the view knows what the cell knows about an instance. */
    private void whenCurrent(Exchange exchange, Name instance, Consumer<Answer> then) {
        ServiceRead.once(exchange, view, serviceOf(instance)).fresh(Input.Called.LINEARIZABLE, answer -> {
            requireStatuses(answer);
            then.accept(answer);
        });
    }

    private static void requireStatuses(Answer ofCell) {
        Reply.CellLevel level = ((Reply.CellState) ofCell.reply()).level();
        if (level == null || !Feature.STATUSES.isKnownTo(level.oldestVersion())) {
            throw new ProblemException(
                    ProblemCode.REPLICA_TOO_OLD,
                    "a replica of the former version would still hand out an instance that is not up; upgrade all replicas, and run:"
                            + " lockctl upgrade finish");
        }
    }

    private static Name serviceOf(Name instance) {
        return Check.present(instance.parent(), "an instance is in a service");
    }
}
