package io.lockservice.programs;

import io.lockservice.process.Programs;
import io.lockservice.process.Waiting;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.LongSerializer;

/** Two brokers. The controller leads. The numbers are in a topic with two partitions, and both brokers have a copy of each. */
final class Kafka implements Program {
    private static final String TOPIC = "numbers";
    private static final int PARTITIONS = 2;
    private static final Duration POLL = Duration.ofMillis(500);

    private final Loopback listeners = Loopback.freeFor(NODES);
    private final Processes brokers;
    private final String cell;
    private final Admin admin;
    private final Producer<Long, Long> producer;

    Kafka(Path directory, String cell) {
        this.brokers = new Processes(directory, "broker");
        this.cell = cell;
        String all = listeners.addresses(NODES);
        admin = Admin.create(
                Map.of("bootstrap.servers", all, "request.timeout.ms", 5_000, "default.api.timeout.ms", 10_000));
        producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", all, "acks", "all"), new LongSerializer(), new LongSerializer());
    }

    /** Kafka's default. */
    @Override
    public Duration sessionTimeout() {
        return Duration.ofSeconds(18);
    }

    @Override
    public List<String> lastingZnodes() {
        return List.of("/controller", "/brokers/ids/1", "/brokers/ids/2");
    }

    @Override
    public void start(int node) throws IOException {
        startBroker(brokers, node, """
                listeners=PLAINTEXT://%s
                zookeeper.connect=%s
                """.formatted(listeners.address(node), cell));
    }

    /** Starts a broker with these lines in its configuration. */
    static void startBroker(Processes brokers, int node, String settings, String... jvmOptions) throws IOException {
        String config = settings + """
                broker.id=%d
                log.dirs=data
                auto.create.topics.enable=false
                # The cleaner's buffer would take a third of the heap.
                log.cleaner.enable=false
                """.formatted(node);
        List<String> options = new ArrayList<>(Processes.JVM_OPTIONS);
        options.addAll(List.of(jvmOptions));
        List<String> command = Programs.java(kafka.Kafka.class, Processes.CLASS_PATH, options);
        command.add(brokers.file(node, "server.properties", config));
        brokers.start(node, command);
    }

    @Override
    public void kill(int node) {
        brokers.kill(node);
    }

    @Override
    public void prepare() throws ExecutionException, InterruptedException {
        create(TOPIC, NODES.size());
    }

    private void create(String topic, int copies) throws ExecutionException, InterruptedException {
        try {
            admin.createTopics(List.of(new NewTopic(topic, PARTITIONS, (short) copies)))
                    .all()
                    .get();
        } catch (ExecutionException failure) {
            // An earlier try may have succeeded too late.
            if (!(failure.getCause() instanceof TopicExistsException)) {
                throw failure;
            }
        }
    }

    @Override
    public boolean leads(int node) throws ExecutionException, InterruptedException {
        return admin.describeCluster().controller().get().id() == node;
    }

    @Override
    public boolean isInSync() throws ExecutionException, InterruptedException {
        return partitions(TOPIC).stream().allMatch(each -> each.isr().size() == NODES.size());
    }

    private List<TopicPartitionInfo> partitions(String topic) throws ExecutionException, InterruptedException {
        return admin.describeTopics(List.of(topic)).allTopicNames().get().values().stream()
                .flatMap(description -> description.partitions().stream())
                .toList();
    }

    @Override
    public void write(long number) throws ExecutionException, InterruptedException {
        producer.send(new ProducerRecord<>(TOPIC, (int) (number % PARTITIONS), number, number))
                .get();
    }

    /** Creates a topic. The controller hears of it by a watch, and chooses the leaders of its partitions. */
    @Override
    public void administer(String name) {
        Waiting.await("the partitions of the topic " + name + " have leaders")
                .ignoreExceptions()
                .until(() -> {
                    create(name, brokers.running().size());
                    return partitions(name).stream().allMatch(each -> each.leader() != null);
                });
    }

    /** The node only names the leaders of the partitions, which have the numbers. */
    @Override
    public List<Long> read(int node) {
        try (Consumer<Long, Long> consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", listeners.address(node)), new LongDeserializer(), new LongDeserializer())) {
            List<TopicPartition> partitions = consumer.partitionsFor(TOPIC).stream()
                    .map(each -> new TopicPartition(TOPIC, each.partition()))
                    .toList();
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            List<Long> numbers = new ArrayList<>();
            consumer.endOffsets(partitions).forEach((partition, end) -> {
                while (consumer.position(partition) < end) {
                    consumer.poll(POLL).forEach(message -> numbers.add(message.value()));
                }
            });
            return numbers;
        }
    }

    @Override
    public void close() {
        brokers.close();
        producer.close(Duration.ZERO);
        admin.close(Duration.ZERO);
    }
}
