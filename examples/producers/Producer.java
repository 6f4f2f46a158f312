// Sends one event with RabbitMQ's Java client. A second run sends a duplicate, which Sekali skips.
// See docs/guides/codecs.md#producers-in-other-languages.
import com.rabbitmq.client.*;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;

public class Producer {
    public static void main(String[] args) throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setUri(System.getenv("RABBITMQ_URL"));
        try (Connection connection = factory.newConnection(); Channel channel = connection.createChannel()) {
            channel.confirmSelect();
            AtomicBoolean returned = new AtomicBoolean();
            channel.addReturnListener(message -> returned.set(true));
            AMQP.BasicProperties properties = new AMQP.BasicProperties.Builder()
                .headers(Map.of("event_id", "order-1")).deliveryMode(2).build();
            boolean mandatory = true;
            channel.basicPublish("", "orders", mandatory, properties, "{\"item\":\"lamp\"}".getBytes("UTF-8"));
            channel.waitForConfirmsOrDie(10_000);
            if (returned.get()) throw new IllegalStateException("there is no such queue");
        }
    }
}
