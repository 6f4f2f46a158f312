import java.nio.file.Files;
import java.nio.file.Path;

import kafka.tools.StorageTool;

/** Runs the node of server.properties, and formats its storage at the first start. An argument is a further setting. */
public class Kafka {
    public static void main(String[] args) throws Exception {
        String settings = Files.readString(Path.of("server.properties")) + String.join("\n", args);
        for (var variable : System.getenv().entrySet()) {
            settings = settings.replace("${" + variable.getKey() + "}", variable.getValue());
        }
        String file = Files.writeString(Path.of("node.properties"), settings).toString();

        if (!Files.exists(Path.of("data", "meta.properties"))) {
            String user = "=[name=sekali,password=" + System.getenv("PASSWORD") + "]";
            String[] format = {
                "format", "--config", file, "--cluster-id", "c2VrYWxpLXRlc3Qta2Fmaw",
                "--add-scram", "SCRAM-SHA-256" + user, "--add-scram", "SCRAM-SHA-512" + user,
            };
            if (StorageTool.execute(format, System.out) != 0) System.exit(1);
        }
        kafka.Kafka.main(new String[] {file});
    }
}
