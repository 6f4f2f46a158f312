import java.io.File;
import java.util.List;
import java.util.Set;

import org.apache.activemq.artemis.core.security.CheckType;
import org.apache.activemq.artemis.core.security.Role;
import org.apache.activemq.artemis.core.server.embedded.EmbeddedActiveMQ;
import org.apache.activemq.artemis.spi.core.security.ActiveMQJAASSecurityManager;
import org.apache.activemq.artemis.spi.core.security.ActiveMQSecurityManager;

/**
 * Runs the broker of broker.xml. All users have the same password, and a user's name lists its roles, joined with "-".
 * So tests can add users while the broker runs.
 */
public class Artemis implements ActiveMQSecurityManager {
    public static void main(String[] args) throws Exception {
        EmbeddedActiveMQ broker = new EmbeddedActiveMQ().setSecurityManager(security()).start();
        if (!broker.getActiveMQServer().isActive()) System.exit(1);

        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            try {
                broker.stop();
            } catch (Exception e) {
                e.printStackTrace();
            }
        }));
        Thread.currentThread().join();
    }

    /** With a login.config, the broker's own login modules check passwords and client certificates. */
    private static ActiveMQSecurityManager security() {
        File logins = new File("login.config");
        if (!logins.exists()) return new Artemis();

        System.setProperty("java.security.auth.login.config", logins.getAbsolutePath());
        return new ActiveMQJAASSecurityManager("passwords", "certificates");
    }

    public boolean validateUser(String user, String password) {
        return user != null && System.getenv("PASSWORD").equals(password);
    }

    public boolean validateUserAndRole(String user, String password, Set<Role> roles, CheckType right) {
        if (!validateUser(user, password)) return false;
        List<String> held = List.of(user.split("-"));
        return roles.stream().anyMatch(role -> right.hasRole(role) && held.contains(role.getName()));
    }
}
