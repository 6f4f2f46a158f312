import java.util.Set;

import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.security.AuthorizationMap;

/**
 * Permits everything except the queues and topics under "forbidden.". The broker's own maps only add permissions up, so they
 * cannot express an exception. To the authorization plug-in, null permits all users, and the empty set none.
 */
public class Forbidden implements AuthorizationMap {
    private static Set<?> permitted(ActiveMQDestination destination) {
        ActiveMQDestination[] parts =
            destination.isComposite() ? destination.getCompositeDestinations() : new ActiveMQDestination[] {destination};
        for (ActiveMQDestination part : parts) {
            if (part.getPhysicalName().startsWith("forbidden.")) {
                return Set.of();
            }
        }
        return null;
    }

    public Set<?> getAdminACLs(ActiveMQDestination destination) { return permitted(destination); }
    public Set<?> getReadACLs(ActiveMQDestination destination) { return permitted(destination); }
    public Set<?> getWriteACLs(ActiveMQDestination destination) { return permitted(destination); }
    public Set<?> getTempDestinationAdminACLs() { return null; }
    public Set<?> getTempDestinationReadACLs() { return null; }
    public Set<?> getTempDestinationWriteACLs() { return null; }
}
