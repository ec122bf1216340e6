package io.lockservice.client.sim;

import io.lockservice.client.registry.Health;
import io.lockservice.client.registry.Instance;
import io.lockservice.client.registry.NameRegistry;
import io.lockservice.client.registry.Registration;
import io.lockservice.client.registry.Service;
import io.lockservice.client.sim.Fault.Kind;
import io.lockservice.client.virtual.Cell;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.json.JsonObject;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/** Registers instances as down, updates them, reports them as up, deregisters them, and resolves their service. A registry outlives its registrations. */
final class RegistrationRounds implements Rounds {
    private static final String SERVICE = "web";
    private static final String DIRECTORY = Cell.ROOT + "/services/" + SERVICE;

    private final World world;
    private final Map<Program, NameRegistry> registries = new LinkedHashMap<>();
    private final Map<Registration, Standing> standing = new LinkedHashMap<>();
    private final Set<Service> copies = new LinkedHashSet<>();
    private int lastPort;

    private record Standing(Program program, NameRegistry registry, int port) {}

    RegistrationRounds(World world) {
        this.world = world;
    }

    @Override
    public Future<?> round(Program program, String strand) {
        NameRegistry registry = registries.computeIfAbsent(program, this::open);
        program.watch("resolving", registry.resolve(SERVICE)).onSuccess(copies::add);
        Registration registration =
                registry.register(SERVICE, strand, Instance.at("10.0.0.1", ++lastPort), Health.down("starting"));
        world.beliefs.node(program.name, DIRECTORY + "/" + strand, registration::isRegistered);
        program.watchEndless("registering", registration.registered());
        return program.work()
                .compose(ignored -> {
                    standing.put(registration, new Standing(program, registry, ++lastPort));
                    program.watchEndless("updating", registration.update(Instance.at("10.0.0.1", lastPort)));
                    program.watchEndless("reporting", registration.report(Health.UP));
                    return program.stand();
                })
                .compose(ignored -> {
                    standing.remove(registration);
                    return program.watch("deregistering", registration.deregister());
                });
    }

    @Override
    public void expectSettled() {
        Map<String, Integer> inCell = new TreeMap<>();
        world.cell.texts(DIRECTORY).forEach((id, text) -> {
            JsonObject json = new JsonObject(text);
            if (!json.containsKey("status")) {
                inCell.put(id, json.getInteger("port"));
            }
        });
        standing.forEach((registration, wanted) -> world.trace.expect(
                !wanted.registry().equals(registries.get(wanted.program()))
                        || (registration.isRegistered()
                                && Objects.equals(inCell.get(registration.id()), wanted.port())),
                () -> registration + " wants port " + wanted.port() + ", but the cell has " + inCell));
        for (Service copy : copies) {
            Map<String, Integer> seen = new TreeMap<>();
            copy.instances().forEach(each -> seen.put(each.id(), each.instance().port()));
            world.trace.expect(
                    copy.isClosed() || seen.equals(inCell), () -> "a program sees " + seen + " instead of " + inCell);
        }
    }

    private NameRegistry open(Program program) {
        NameRegistry registry = NameRegistry.of(program.client, program.options, 10);
        Promise<Void> closing = Promise.promise();
        closing.future().onSuccess(ignored -> {
            registries.remove(program);
            program.watch("closing the registry", registry.shutdown());
        });
        program.watch("keeping a registry", world.end.future().compose(over -> program.work(500)))
                .onSuccess(closing::tryComplete);
        program.exposeTo(Kind.CLOSED_RECIPE, closing.future(), closing::tryComplete);
        return registry;
    }
}
