package io.lockservice.spi;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Lets a test kit find the clients that the application under test has created. Without a test kit, nothing is recorded. Thread-safe. */
public final class OpenClients {
    private static final Map<OpenClient, List<String>> URLS = new ConcurrentHashMap<>();
    private static volatile boolean isRecording;

    private OpenClients() {}

    /** Records the clients that are created from now on. */
    public static void startRecording() {
        isRecording = true;
    }

    public static boolean isRecording() {
        return isRecording;
    }

    /** Records a client with the URLs that it was configured with. */
    public static void add(OpenClient client, List<String> urls) {
        URLS.put(client, urls);
    }

    public static void remove(OpenClient client) {
        URLS.remove(client);
    }

    /** Returns the clients that were configured with any of these URLs. */
    public static List<OpenClient> using(List<String> urls) {
        return URLS.entrySet().stream()
                .filter(each -> !Collections.disjoint(each.getValue(), urls))
                .map(Map.Entry::getKey)
                .toList();
    }
}
