package io.lockservice.server.registry;

import io.lockservice.api.LeaderMarks;
import io.lockservice.api.Name;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The {@link LeaderMark}s of all services, and the tags that follow from them. This class is not thread-safe. */
final class Leaders {
    private final Map<Name, LeaderMark> byFile = new HashMap<>();
    private final Map<Name, Set<Name>> filesByLock = new HashMap<>();

    /** For each service, the marks whose sequencers are valid, by their files. */
    private final Map<Name, SortedMap<Name, LeaderMark>> validByService = new HashMap<>();

    /** Returns whether a mark depends on this lock. This method runs for every change of any node. */
    boolean dependsOn(Name lock) {
        return !filesByLock.isEmpty() && filesByLock.containsKey(lock);
    }

    /** Returns the files of the marks that depend on this lock. */
    Set<Name> filesOf(Name lock) {
        return filesByLock.getOrDefault(lock, Set.of());
    }

    /** Returns whether the service has a mark for this tag, even one that is no longer valid. */
    boolean hasMark(Name service, String tag) {
        return byFile.containsKey(LeaderMarks.directoryOf(service).child(DnsLabel.of(tag)));
    }

    /** Returns the mark in a file if its sequencer is valid, and otherwise null. */
    @Nullable
    LeaderMark valid(Name file) {
        SortedMap<Name, LeaderMark> valid = validByService.get(LeaderMark.serviceOf(file));
        return valid == null ? null : valid.get(file);
    }

    /** Sets the mark in a file, or removes it if {@code mark} is null. */
    void put(Name file, @Nullable LeaderMark mark, boolean isValid) {
        Name service = LeaderMark.serviceOf(file);
        LeaderMark before = byFile.remove(file);
        if (before != null) {
            filesByLock.computeIfPresent(before.lock(), (_, files) -> {
                files.remove(file);
                return files.isEmpty() ? null : files;
            });
            validByService.computeIfPresent(service, (_, valid) -> {
                valid.remove(file);
                return valid.isEmpty() ? null : valid;
            });
        }
        if (mark != null) {
            byFile.put(file, mark);
            filesByLock.computeIfAbsent(mark.lock(), _ -> new HashSet<>()).add(file);
            if (isValid) {
                validByService.computeIfAbsent(service, _ -> new TreeMap<>()).put(file, mark);
            }
        }
    }

    /** Returns the instance as callers see it. While a mark is valid, its instance has the tag, and no other instance does. */
    Registered tagged(Name service, Registered instance) {
        SortedMap<Name, LeaderMark> valid = validByService.get(service);
        if (valid == null) {
            return instance;
        }
        Collection<LeaderMark> marks = valid.values();
        List<String> registered = instance.instance().tags();
        List<String> tags = Stream.concat(
                        registered.stream().filter(tag -> marks.stream().noneMatch(mark -> mark.reserves(tag))),
                        marks.stream()
                                .filter(mark -> mark.id().equals(instance.id()))
                                .map(LeaderMark::tag))
                .toList();
        return tags.equals(registered) ? instance : instance.withTags(tags);
    }
}
