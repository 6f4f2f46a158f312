// Sends an event with RabbitMQ's JMS client. See docs/guides/codecs.md#producers-in-other-languages.
//
// Use this constructor of RMQDestination, or setAmqp(true), or other clients cannot read the body. This client cannot set
// "mandatory", and does not declare such a destination. So declare the queue before you send, or the message is silently dropped.
//
// With Qpid JMS (AMQP 1.0), send a BytesMessage or a TextMessage to session.createQueue("/queues/orders") instead. That needs
// RabbitMQ 4: version 3 hides the header event_id, so each resend takes effect again.
import com.rabbitmq.jms.admin.RMQDestination;
import jakarta.jms.*;

public class JmsProducer {
    public static void send(Connection connection) throws Exception {
        Session session = connection.createSession(true, Session.SESSION_TRANSACTED);
        Destination orders = new RMQDestination("orders", "", "orders", null); // name, exchange, routing key, queue
        BytesMessage message = session.createBytesMessage();
        message.writeBytes("{\"item\":\"lamp\"}".getBytes("UTF-8"));
        message.setStringProperty("event_id", "order-1");
        session.createProducer(orders).send(message);
        session.commit(); // waits for the broker, which send does not
    }
}
