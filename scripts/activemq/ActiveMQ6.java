import org.apache.activemq.broker.BrokerFactory;

/** Runs the broker of activemq.xml. */
public class ActiveMQ6 {
    public static void main(String[] args) throws Exception {
        BrokerFactory.createBroker("xbean:file:activemq.xml", true).waitUntilStopped();
    }
}
