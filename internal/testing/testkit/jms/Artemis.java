package sekali;

import jakarta.jms.*;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.activemq.artemis.jms.client.ActiveMQDestination;

/** What Client needs beyond JMS, for Artemis. */
class Provider {
    static ConnectionFactory factory(String broker) {
        ActiveMQConnectionFactory factory = new ActiveMQConnectionFactory(broker);
        factory.setDeserializationAllowList("java.lang,sekali");
        factory.setBlockOnNonDurableSend(true);
        factory.setConsumerWindowSize(0); // leaves the other messages untouched
        return factory;
    }

    static Destination destination(String name) {
        return ActiveMQDestination.createDestination(name, ActiveMQDestination.TYPE.QUEUE);
    }

    static String name(Destination destination) {
        if (destination == null) return "";
        ActiveMQDestination d = (ActiveMQDestination) destination;
        return (d.isTemporary() ? "temp-" : "") + (d instanceof Topic ? "topic://" : "queue://") + d.getAddress();
    }

    static void delete(Connection connection, Destination queue) { throw new UnsupportedOperationException(); }

    static void compress(Connection connection, boolean on) {}

    static boolean compressed(Message message) { return false; }

    static Object plain(Object value) { return value; }
}
