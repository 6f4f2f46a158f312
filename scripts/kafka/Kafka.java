import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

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
            if (runStorageTool(format) != 0) System.exit(1);
        }
        kafka.Kafka.main(new String[] {file});
    }

    /** Returns the exit status. Kafka 3 has only the tool's main method, which ends its process. */
    private static int runStorageTool(String[] args) throws Exception {
        try {
            return (int) StorageTool.class.getMethod("execute", String[].class, PrintStream.class).invoke(null, args, System.out);
        } catch (NoSuchMethodException older) {
            var tool = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path"), StorageTool.class.getName());
            tool.command().addAll(List.of(args));
            return tool.inheritIO().start().waitFor();
        }
    }
}
