package sekali;

import java.util.List;
import java.util.Objects;
import javax.jms.*;
import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.DestinationInfo;

/** What Client needs beyond JMS, for ActiveMQ Classic. */
class Provider {
    static ConnectionFactory factory(String broker) {
        ActiveMQConnectionFactory factory = new ActiveMQConnectionFactory(broker);
        factory.setTrustedPackages(List.of("java.lang", "sekali"));
        factory.setWatchTopicAdvisories(false);
        factory.setAlwaysSyncSend(true);
        factory.getPrefetchPolicy().setQueuePrefetch(0); // leaves the other messages untouched
        return factory;
    }

    static Destination destination(String name) {
        return ActiveMQDestination.createDestination(name, ActiveMQDestination.QUEUE_TYPE);
    }

    static String name(Destination destination) { return Objects.toString(destination, ""); }

    static void delete(Connection connection, Destination queue) throws JMSException {
        ActiveMQConnection c = (ActiveMQConnection) connection;
        DestinationInfo removal = new DestinationInfo(
            c.getConnectionInfo().getConnectionId(), DestinationInfo.REMOVE_OPERATION_TYPE, (ActiveMQDestination) queue);
        removal.setTimeout(1000); // as the web console does; with 0, a consumer prevents the removal
        c.syncSendPacket(removal);
    }

    static void compress(Connection connection, boolean on) { ((ActiveMQConnection) connection).setUseCompression(on); }

    static boolean compressed(Message message) { return ((org.apache.activemq.command.Message) message).isCompressed(); }

    /** Converts a string in a nested map or list. */
    static Object plain(Object value) { return value instanceof org.fusesource.hawtbuf.UTF8Buffer ? value.toString() : value; }
}
