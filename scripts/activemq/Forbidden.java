import java.util.Set;

import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.security.AuthorizationMap;

/**
 * Takes the queues and topics under "forbidden." out of another map. The broker's own maps only add permissions up, so they
 * cannot express an exception. To the authorization plug-in, the empty set permits no user.
 */
public class Forbidden implements AuthorizationMap {
    private final AuthorizationMap rights;

    public Forbidden(AuthorizationMap rights) { this.rights = rights; }

    private static Set<?> permitted(ActiveMQDestination destination, Set<?> groups) {
        ActiveMQDestination[] parts =
            destination.isComposite() ? destination.getCompositeDestinations() : new ActiveMQDestination[] {destination};
        for (ActiveMQDestination part : parts) {
            if (part.getPhysicalName().startsWith("forbidden.")) {
                return Set.of();
            }
        }
        return groups;
    }

    public Set<?> getAdminACLs(ActiveMQDestination d) { return permitted(d, rights.getAdminACLs(d)); }
    public Set<?> getReadACLs(ActiveMQDestination d) { return permitted(d, rights.getReadACLs(d)); }
    public Set<?> getWriteACLs(ActiveMQDestination d) { return permitted(d, rights.getWriteACLs(d)); }
    public Set<?> getTempDestinationAdminACLs() { return null; }
    public Set<?> getTempDestinationReadACLs() { return null; }
    public Set<?> getTempDestinationWriteACLs() { return null; }
}
