package sekali;

import java.util.Collection;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;
import org.springframework.kafka.listener.ContainerProperties;
import org.springframework.kafka.listener.KafkaMessageListenerContainer;
import org.springframework.kafka.listener.MessageListener;

/** Prints the value of each record. The arguments are the broker, the group, its protocol, and a list of topics. */
public class Listener {
    public static void main(String[] args) throws Exception {
        Map<String, Object> settings = Map.of(
            "bootstrap.servers", args[0], "group.id", args[1], "group.protocol", args[2], "auto.offset.reset", "earliest");
        var consumers = new DefaultKafkaConsumerFactory<>(settings, new StringDeserializer(), new StringDeserializer());

        var properties = new ContainerProperties(args[3].split(","));
        properties.setMessageListener((MessageListener<String, String>) record -> System.out.println(record.value()));
        properties.setConsumerRebalanceListener(new ConsumerRebalanceListener() {
            @Override
            public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
                System.err.println("pod has joined");
            }

            @Override
            public void onPartitionsRevoked(Collection<TopicPartition> partitions) {}
        });
        properties.setShutdownTimeout(120_000);
        var container = new KafkaMessageListenerContainer<>(consumers, properties);
        Runtime.getRuntime().addShutdownHook(new Thread(container::stop));
        container.start();

        System.err.println("pod is ready");
        System.in.readAllBytes(); // ends with the test
        System.exit(1);
    }
}
