package io.lockservice.client.cli.cell;

import io.lockservice.client.calls.CellApi;
import io.lockservice.client.cli.shell.Console;
import io.lockservice.client.cli.shell.Table;
import io.lockservice.text.HostPort;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Prints the replicas of a cell, and the links between them. */
final class Replicas {
    private Replicas() {}

    static void print(Console console, List<CellApi.Replica> replicas) {
        Table table = new Table(console, "ID", "ROLE", "ADDRESS", "ANSWERS", "BEHIND", "VERSION");
        for (CellApi.Replica each : replicas) {
            table.row(
                    Integer.toString(each.id()),
                    each.role(),
                    HostPort.of(each.host(), each.http()),
                    each.reachable() == null ? "unknown" : each.reachable() ? "yes" : "no",
                    Objects.toString(each.lagSlots(), ""),
                    Objects.toString(each.version(), ""));
        }
        table.print();
    }

    static Set<Integer> observersAmong(List<CellApi.Replica> replicas) {
        return replicas.stream()
                .filter(CellApi.Replica::observes)
                .map(CellApi.Replica::id)
                .collect(Collectors.toSet());
    }

    /**
     * Prints the problems and priorities of the replicas, and whom each hears. The silence of
     * one of the {@code observers} is no problem of the others.
     */
    static void printHealth(Console console, List<CellApi.Replica> replicas, Set<Integer> observers) {
        List<String> problems = new ArrayList<>();
        Set<Integer> senders = new TreeSet<>();
        for (CellApi.Replica each : replicas) {
            String name = (each.observes() ? "observer " : "replica ") + each.id();
            if (!each.problem().isEmpty()) {
                problems.add(name + " " + each.problem());
            }
            String unheard = each.hears().stream()
                    .filter(link -> !link.heard() && !observers.contains(link.replica()))
                    .map(link -> "replica " + link.replica())
                    .collect(Collectors.joining(" or "));
            if (!unheard.isEmpty()) {
                problems.add(name + " does not hear " + unheard);
            }
            senders.add(each.id());
            each.hears().forEach(link -> senders.add(link.replica()));
        }
        if (replicas.stream().anyMatch(each -> !each.hears().isEmpty())) {
            console.line("");
            printLinks(console, replicas, senders);
        }
        if (!problems.isEmpty()) {
            console.line("");
            problems.forEach(each -> console.line(console.warning(Console.plain(each))));
        }
    }

    private static void printLinks(Console console, List<CellApi.Replica> replicas, Set<Integer> senders) {
        boolean hasPriorities = replicas.stream().anyMatch(each -> Objects.requireNonNullElse(each.priority(), 0) > 0);
        List<String> titles = new ArrayList<>(List.of("ID"));
        senders.forEach(id -> titles.add("HEARS " + id));
        titles.add(hasPriorities ? "PRIORITY" : "");
        Table table = new Table(console, titles.toArray(String[]::new));
        for (CellApi.Replica each : replicas) {
            List<String> row = new ArrayList<>(List.of(Integer.toString(each.id())));
            senders.forEach(id -> row.add(id == each.id() ? "-" : link(each, id)));
            row.add(hasPriorities ? Objects.toString(each.priority(), "unknown") : "");
            table.row(row.toArray(String[]::new));
        }
        table.print();
    }

    private static String link(CellApi.Replica listener, int sender) {
        return listener.hears().stream()
                .filter(link -> link.replica() == sender)
                .map(link -> !link.heard() ? "no" : link.roundTripMs() == null ? "yes" : link.roundTripMs() + " ms")
                .findFirst()
                .orElse("unknown");
    }
}
