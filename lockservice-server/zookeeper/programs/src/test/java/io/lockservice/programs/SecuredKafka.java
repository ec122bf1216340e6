package io.lockservice.programs;

import io.lockservice.process.Waiting;
import io.lockservice.programs.Ensemble.Security;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * One broker that logs in to its ensemble as {@code kafka}, and protects its znodes. Its own clients log in with SCRAM, whose keys are
 * in znodes. Each topic has one partition.
 */
final class SecuredKafka implements AutoCloseable {
    private static final Duration POLL = Duration.ofMillis(500);
    private static final int OPERATORS = 1;
    private static final int USERS = 2;

    private final Loopback listeners = Loopback.freeFor(List.of(OPERATORS, USERS));
    private final Processes broker;
    private final Credentials credentials;
    private final Security security;
    private final String chroot;
    private final Admin admin;

    /** The chroot may be empty. */
    SecuredKafka(Path directory, Security security, String chroot) {
        this.broker = new Processes(directory, "broker");
        this.credentials = new Credentials(directory);
        this.security = security;
        this.chroot = chroot;
        admin = Admin.create(Map.of("bootstrap.servers", listeners.address(OPERATORS)));
    }

    /** Starts the broker with the data that it has, and waits until it is the controller. */
    void start(Ensemble ensemble) throws IOException {
        String config = """
                listeners=PLAINTEXT://%s,SASL_PLAINTEXT://%s
                sasl.enabled.mechanisms=SCRAM-SHA-256
                listener.name.sasl_plaintext.scram-sha-256.sasl.jaas.config=%s;
                offsets.topic.num.partitions=1
                offsets.topic.replication.factor=1
                zookeeper.connect=%s
                zookeeper.set.acl=true
                """.formatted(
                        listeners.address(OPERATORS),
                        listeners.address(USERS),
                        "org.apache.kafka.common.security.scram.ScramLoginModule required",
                        ensemble.connectString() + chroot);
        if (security == Security.SASL) {
            Kafka.startBroker(
                    broker, 1, config, "-Djava.security.auth.login.config=" + credentials.clientJaas("kafka"));
        } else {
            Kafka.startBroker(
                    broker, 1, config + """
                    zookeeper.ssl.client.enable=true
                    zookeeper.clientCnxnSocket=org.apache.zookeeper.ClientCnxnSocketNetty
                    zookeeper.ssl.keystore.location=%s
                    zookeeper.ssl.truststore.location=%s
                    """.formatted(credentials.keyStore("kafka"), credentials.authority()));
        }
        Waiting.await("the broker is the controller")
                .ignoreExceptions()
                .until(() -> admin.describeCluster().controller().get().id() == 1);
    }

    /** The file of the broker's last start. */
    Path serverProperties() throws IOException {
        return broker.home(1).resolve("server.properties");
    }

    /** Stops the broker as an operator would. */
    void stop() {
        broker.stop(1);
    }

    String clusterId() throws ExecutionException, InterruptedException {
        return admin.describeCluster().clusterId().get();
    }

    /** The id of each topic of the users. */
    Map<String, Uuid> topics() throws ExecutionException, InterruptedException {
        Map<String, Uuid> ids = new HashMap<>();
        admin.listTopics().listings().get().forEach(topic -> ids.put(topic.name(), topic.topicId()));
        return ids;
    }

    void createTopic(String topic) throws ExecutionException, InterruptedException {
        admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all().get();
        Waiting.await("the topic " + topic + " exists").ignoreExceptions().until(() -> topics().containsKey(topic));
    }

    void deleteTopic(String topic) throws ExecutionException, InterruptedException {
        admin.deleteTopics(List.of(topic)).all().get();
        Waiting.await("the topic " + topic + " is gone").ignoreExceptions().until(() -> !topics().containsKey(topic));
    }

    Set<String> users() throws ExecutionException, InterruptedException {
        return Set.copyOf(admin.describeUserScramCredentials().users().get());
    }

    /** Adds a user, or changes the password. The broker hears of that by a watch. */
    void setPassword(User user) throws ExecutionException, InterruptedException {
        ScramCredentialInfo hashing = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096);
        admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(user.name, hashing, user.password)))
                .all()
                .get();
        Waiting.await(user + " can log in").ignoreExceptions().until(() -> admits(user));
    }

    void deleteUser(User user) throws ExecutionException, InterruptedException {
        admin.alterUserScramCredentials(
                        List.of(new UserScramCredentialDeletion(user.name, ScramMechanism.SCRAM_SHA_256)))
                .all()
                .get();
        Waiting.await(user + " cannot log in").ignoreExceptions().until(() -> !admits(user));
    }

    boolean admits(User user) {
        try (Consumer<String, String> consumer = consumer(user, "none")) {
            consumer.listTopics();
            return true;
        } catch (SaslAuthenticationException refused) {
            return false;
        }
    }

    void send(User user, String topic, String message) throws ExecutionException, InterruptedException {
        try (Producer<String, String> producer =
                new KafkaProducer<>(settings(user), new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>(topic, message)).get();
        }
    }

    /** The messages that this group has not consumed yet. Commits the group's offset. */
    List<String> consume(User user, String group, String topic) {
        try (Consumer<String, String> consumer = consumer(user, group)) {
            TopicPartition partition = new TopicPartition(topic, 0);
            consumer.assign(List.of(partition));
            List<String> messages = new ArrayList<>();
            for (long end : consumer.endOffsets(List.of(partition)).values()) {
                while (consumer.position(partition) < end) {
                    consumer.poll(POLL).forEach(message -> messages.add(message.value()));
                }
            }
            consumer.commitSync();
            return messages;
        }
    }

    private Consumer<String, String> consumer(User user, String group) {
        Map<String, Object> settings = new HashMap<>(settings(user));
        settings.putAll(Map.of("group.id", group, "auto.offset.reset", "earliest", "enable.auto.commit", false));
        return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    }

    private Map<String, Object> settings(User user) {
        return Map.ofEntries(
                Map.entry("bootstrap.servers", listeners.address(USERS)),
                Map.entry("security.protocol", "SASL_PLAINTEXT"),
                Map.entry("sasl.mechanism", "SCRAM-SHA-256"),
                Map.entry(
                        "sasl.jaas.config",
                        "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"%s\" password=\"%s\";"
                                .formatted(user.name, user.password)));
    }

    @Override
    public void close() {
        broker.close();
        admin.close(Duration.ZERO);
    }

    /** A client of Kafka. */
    record User(String name, String password) {}
}
