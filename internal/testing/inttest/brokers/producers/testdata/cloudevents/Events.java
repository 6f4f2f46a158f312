package sekali;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cloudevents.CloudEvent;
import io.cloudevents.core.builder.CloudEventBuilder;
import io.cloudevents.kafka.CloudEventDeserializer;
import io.cloudevents.kafka.CloudEventSerializer;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Events HOST IN OUT sends an event in each mode twice to IN, and prints the first two events of OUT. */
public class Events {
    public static void main(String[] args) throws Exception {
        send(args[0], args[1], "BINARY");
        send(args[0], args[1], "STRUCTURED");
        print(args[0], args[2]);
    }

    static void send(String host, String topic, String mode) throws Exception {
        Map<String, Object> config = Map.of(
            "bootstrap.servers", host,
            "key.serializer", StringSerializer.class,
            "value.serializer", CloudEventSerializer.class,
            CloudEventSerializer.ENCODING_CONFIG, mode,
            CloudEventSerializer.EVENT_FORMAT_CONFIG, "application/cloudevents+json");
        CloudEvent event = CloudEventBuilder.v1().withId(mode).withSource(URI.create("/sdk")).withType("placed")
            .withData("application/json", ("{\"id\":\"" + mode + "\"}").getBytes(UTF_8)).build();

        try (var producer = new KafkaProducer<String, CloudEvent>(config)) {
            for (int copy = 0; copy < 2; copy++) {
                producer.send(new ProducerRecord<>(topic, event)).get();
            }
        }
    }

    static void print(String host, String topic) {
        Map<String, Object> config = Map.of("bootstrap.servers", host, "auto.offset.reset", "earliest");
        try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new CloudEventDeserializer())) {
            consumer.assign(List.of(new TopicPartition(topic, 0)));
            for (int seen = 0; seen < 2; ) {
                for (var record : consumer.poll(Duration.ofSeconds(1))) {
                    CloudEvent e = record.value();
                    System.out.println(String.join(" ", e.getId(), e.getSource().toString(), e.getType(),
                        e.getDataContentType(), new String(e.getData().toBytes(), UTF_8)));
                    seen++;
                }
            }
        }
    }
}
