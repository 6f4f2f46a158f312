// Sends an event with Spring AMQP. See docs/guides/codecs.md#producers-in-other-languages.
//
// In Spring Boot, set spring.rabbitmq.publisher-confirm-type=correlated and spring.rabbitmq.publisher-returns=true.
// Give the template a JSON converter, because Spring's default, Java serialization, becomes a dead letter.
import java.util.concurrent.TimeUnit;
import org.springframework.amqp.rabbit.connection.CorrelationData;
import org.springframework.amqp.rabbit.core.RabbitTemplate;

public class SpringProducer {
    public interface Order {
        String getEventId();
    }

    public static void send(RabbitTemplate rabbitTemplate, Order order) throws Exception {
        rabbitTemplate.setMandatory(true);
        CorrelationData sent = new CorrelationData();
        rabbitTemplate.convertAndSend("", "orders", order, message -> {
            message.getMessageProperties().setHeader("event_id", order.getEventId());
            // Spring's default is 0. From RabbitMQ 4.3 on, messages without a priority would overtake this one.
            message.getMessageProperties().setPriority(null);
            return message;
        }, sent);
        if (!sent.getFuture().get(10, TimeUnit.SECONDS).isAck() || sent.getReturned() != null) { // ack() since Spring AMQP 4
            throw new IllegalStateException("no queue has stored the event");
        }
    }
}
