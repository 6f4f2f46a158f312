package sekali;

import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;
import org.springframework.kafka.core.DefaultKafkaProducerFactory;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.core.ProducerFactory;
import org.springframework.kafka.listener.ContainerProperties;
import org.springframework.kafka.listener.KafkaMessageListenerContainer;
import org.springframework.kafka.requestreply.ReplyingKafkaTemplate;
import org.springframework.kafka.support.TopicPartitionOffset;
import org.springframework.kafka.support.serializer.JacksonJsonDeserializer;
import org.springframework.kafka.support.serializer.JacksonJsonSerializer;
import sekali.Spring.Job;
import sekali.Spring.Order;

/** Runs the jobs for Spring Kafka. */
class SpringKafka {
    static final int REPLY_PARTITION = 2;

    static void run(Job job, List<String> values) throws Exception {
        var producers = new DefaultKafkaProducerFactory<String, Order>(
            settings(job.broker()), new StringSerializer(), new JacksonJsonSerializer<>());
        try {
            switch (job.pattern()) {
                case "reply topic" -> request(job, values, producers, new ContainerProperties(job.replies()));
                case "reply partition" -> request(job, values, producers,
                    new ContainerProperties(new TopicPartitionOffset(job.replies(), REPLY_PARTITION)));
                case "keys" -> sendKeys(job, values, new KafkaTemplate<>(producers));
                default -> throw new IllegalArgumentException(job.pattern());
            }
        } finally {
            producers.destroy();
        }
    }

    static Map<String, Object> settings(URI broker) {
        return new HashMap<>(Map.of("bootstrap.servers", broker.getAuthority()));
    }

    /** The template names the listener's topic in each request, and its partition if it reads only one. */
    static void request(Job job, List<String> values, ProducerFactory<String, Order> producers,
            ContainerProperties replies) throws Exception {
        var settings = settings(job.broker());
        settings.put("group.id", job.replies());
        settings.put("auto.offset.reset", "earliest");
        var consumers = new DefaultKafkaConsumerFactory<String, Object>(
            settings, new StringDeserializer(), new JacksonJsonDeserializer<>().trustedPackages("sekali"));

        var template = new ReplyingKafkaTemplate<>(producers, new KafkaMessageListenerContainer<>(consumers, replies));
        template.setDefaultReplyTimeout(Duration.ofMillis(Spring.TIMEOUT));
        template.start();
        try {
            for (int n = 0; n < job.count(); n++) {
                var request = new ProducerRecord<>(job.queue(), key(n), Spring.order(n));
                request.headers().add("event_id", (job.pattern() + " " + n).getBytes());
                values.add(Spring.describe(template.sendAndReceive(request).get().value()));
            }
        } finally {
            template.stop();
            template.destroy();
        }
    }

    /** Each value is the partition that the producer has chosen, a blank, and the key. */
    static void sendKeys(Job job, List<String> values, KafkaTemplate<String, Order> template) throws Exception {
        var sent = IntStream.range(0, job.count()).mapToObj(n -> template.send(job.queue(), key(n), Spring.order(n)));
        for (var result : sent.toList()) {
            values.add(result.get().getRecordMetadata().partition() + " " + result.get().getProducerRecord().key());
        }
    }

    /** Keys differ in length and have bytes above 127, where ports of Java's hash tend to go wrong. */
    static String key(int n) {
        return n + "-".repeat(n % 4) + "\u00e4".repeat(n % 3);
    }
}
