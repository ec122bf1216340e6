package io.lockservice.client.soak;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.client.languages.Language;
import io.lockservice.derived.ReplicaProbe;
import io.lockservice.process.CellProcesses;
import io.lockservice.process.Programs;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Measures the processes that live throughout the run, and the directories of the cell. */
final class Sampler {
    /** With these, a full collection leaves neither garbage nor soft caches, and Java counts the memory outside its heap. */
    static final List<String> JVM_OPTIONS = List.of(
            "-XX:+UseSerialGC",
            "-XX:MarkSweepAlwaysCompactCount=1",
            "-XX:SoftRefLRUPolicyMSPerMB=0",
            "-XX:NativeMemoryTracking=summary");

    private static final Pattern HEAP = Pattern.compile("Total +\\d+ +(\\d+)");

    /** Unlike Java's metrics of buffers, this includes what Netty allocates by itself. */
    private static final Pattern DIRECT = Pattern.compile("Other \\(reserved=(\\d+)");

    private final SoakCell cell;
    private final List<Resident> residents;
    private final Process steady;
    private final Path file;
    private long second;

    Sampler(SoakCell cell, List<Resident> residents, Path file) {
        this.cell = cell;
        this.residents = residents;
        this.file = file;
        steady = cell.processes.process(SoakCell.STEADY);
    }

    /** Appends a sample of each curve to the file. */
    void sample(long atSecond) throws Exception {
        second = atSecond;
        String replica = "replica " + SoakCell.STEADY;
        memoryOfJava(replica, steady);
        threadsAndDescriptors(replica, steady.pid());
        try {
            add(replica, Resource.SERIES, cell.probe(SoakCell.STEADY).series());
        } catch (ReplicaProbe.Unanswered busy) {
            System.out.println("a sample is left out: " + busy);
        }
        for (Resident each : residents) {
            String owner = each.language.toString();
            if (each.language == Language.JAVA) {
                memoryOfJava(owner, each.process);
            } else {
                add(owner, Resource.HEAP, Long.parseLong(each.ask("heap")));
            }
            threadsAndDescriptors(owner, each.process.pid());
        }
        threadsAndDescriptors("visitors", ProcessHandle.current().pid());
        for (int id : CellProcesses.ALL) {
            add("replica " + id, Resource.DISK, bytes(cell.processes.data(id).toFile()));
        }
        add("backups", Resource.DISK, bytes(cell.backups.toFile()));
    }

    /** Also keeps the histogram of classes, because two of them show what has grown. */
    private void memoryOfJava(String owner, Process process) throws IOException, InterruptedException {
        String commands = "GC.class_histogram\nVM.native_memory summary scale=b";
        String report = Programs.run(List.of(
                        Programs.ofJdk("jcmd"), "-J-XX:TieredStopAtLevel=1", Long.toString(process.pid()), commands))
                .output();
        Path histograms = Files.createDirectories(cell.directory.resolve("histograms"));
        Files.writeString(histograms.resolve(owner.replace(' ', '-') + "-at-" + second + ".txt"), report);
        add(owner, Resource.HEAP, find(HEAP, report));
        add(owner, Resource.DIRECT, find(DIRECT, report));
    }

    private static long find(Pattern number, String report) {
        Matcher found = number.matcher(report);
        assertTrue(found.find(), () -> "jcmd has not printed " + number + ":\n" + report);
        return Long.parseLong(found.group(1));
    }

    private void threadsAndDescriptors(String owner, long pid) throws IOException {
        try (Stream<Path> threads = Files.list(Path.of("/proc/" + pid + "/task"));
                Stream<Path> descriptors = Files.list(Path.of("/proc/" + pid + "/fd"))) {
            add(owner, Resource.THREADS, threads.count());
            add(owner, Resource.DESCRIPTORS, descriptors.count());
        }
    }

    /** The size of a tree. {@link Files#walk} would fail if a replica deletes a file meanwhile. */
    private static long bytes(File top) {
        File[] children = top.listFiles();
        return children == null
                ? top.length()
                : Stream.of(children).mapToLong(Sampler::bytes).sum();
    }

    private void add(String owner, Resource resource, long value) throws IOException {
        Files.writeString(
                file, Curve.line(second, owner, resource, value), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }
}
