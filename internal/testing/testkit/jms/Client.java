package sekali;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.*;
import java.nio.charset.StandardCharsets;
import java.util.*;
import java.util.concurrent.ConcurrentHashMap;
import javax.jms.*;

/**
 * A JMS client that package jms drives: a JSON request a line on standard input, a JSON answer a line on standard output.
 * Each request has a thread and a connection of its own, so tests do not wait for each other, and a broker may restart.
 */
public class Client {
    /** A class that the broker does not have. */
    static class Order implements Serializable {
        private static final long serialVersionUID = 1;
        String id;
    }

    static final ObjectMapper JSON = new ObjectMapper();
    static final Map<String, MessageConsumer> consumers = new ConcurrentHashMap<>();
    static final Map<String, Connection> connections = new ConcurrentHashMap<>();

    public static void main(String[] args) throws IOException {
        System.setErr(new PrintStream(OutputStream.nullOutputStream())); // errors are part of the answers
        PrintStream out = new PrintStream(System.out, true, StandardCharsets.UTF_8);
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line; (line = in.readLine()) != null; ) {
            JsonNode request = JSON.readTree(line);
            new Thread(() -> {
                ObjectNode answer = JSON.createObjectNode().put("ID", request.get("ID").asLong());
                try {
                    serve(request, answer.putArray("Messages"));
                } catch (Throwable e) {
                    answer.put("Error", e.toString());
                }
                out.println(answer);
            }).start();
        }
        Runtime.getRuntime().halt(0);
    }

    static void serve(JsonNode request, ArrayNode results) throws Exception {
        String verb = request.get("Verb").asText(), subscription = request.get("Subscription").asText();
        String selector = request.get("Selector").asText();
        long timeout = Math.max(1, request.get("Timeout").asLong());
        switch (verb) {
            case "next": add(results, consumers.get(subscription).receive(timeout)); return;
            case "close": consumers.remove(subscription); connections.remove(subscription).close(); return;
        }

        ConnectionFactory factory = Provider.factory(request.get("Broker").asText());
        Connection connection = factory.createConnection(request.get("User").asText(), request.get("Password").asText());
        try {
            connection.start();
            Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
            Destination destination = destination(request.get("Destination").asText());
            switch (verb) {
                case "send":
                    MessageProducer producer = session.createProducer(destination);
                    for (JsonNode m : request.get("Messages")) {
                        Provider.compress(connection, m.get("Compress").asBoolean());
                        Message message = write(session, m);
                        int mode = m.get("NonPersistent").asBoolean() ? DeliveryMode.NON_PERSISTENT : DeliveryMode.PERSISTENT;
                        producer.send(message, mode, m.get("Priority").asInt(), m.get("TimeToLive").asLong() / 1_000_000);
                        results.addObject().put("ID", message.getJMSMessageID());
                    }
                    break;
                case "delete":
                    Provider.delete(connection, destination);
                    break;
                case "receive":
                    add(results, session.createConsumer(destination, selector).receive(timeout));
                    break;
                case "browse":
                    for (long end = System.currentTimeMillis() + timeout; ; Thread.sleep(20)) {
                        Enumeration<?> all = session.createBrowser((javax.jms.Queue) destination, selector).getEnumeration();
                        while (all.hasMoreElements()) add(results, (Message) all.nextElement());
                        if (results.size() > 0 || System.currentTimeMillis() >= end) break;
                    }
                    break;
                case "subscribe":
                    consumers.put(subscription, session.createConsumer(destination, selector));
                    connections.put(subscription, connection);
                    connection = null;
            }
        } finally {
            if (connection != null) connection.close();
        }
    }

    static Destination destination(String name) {
        return name.isEmpty() ? null : Provider.destination(name);
    }

    static Message write(Session session, JsonNode m) throws Exception {
        Object body = decode(m.get("Body"));
        Message message;
        switch (m.get("Kind").asText()) {
            case "text": message = session.createTextMessage((String) body); break;
            case "object": message = session.createObjectMessage((Serializable) body); break;
            case "empty": message = session.createMessage(); break;
            case "bytes":
                message = session.createBytesMessage();
                if (body != null) ((BytesMessage) message).writeBytes((byte[]) body);
                break;
            case "map":
                message = session.createMapMessage();
                for (var e : entries(body)) ((MapMessage) message).setObject((String) e.getKey(), e.getValue());
                break;
            case "stream":
                message = session.createStreamMessage();
                for (Object item : body == null ? List.of() : (List<?>) body) ((StreamMessage) message).writeObject(item);
                break;
            default: throw new IllegalArgumentException("unknown kind " + m.get("Kind"));
        }

        for (var e : entries(decode(m.get("Properties")))) message.setObjectProperty((String) e.getKey(), e.getValue());
        if (!m.get("Type").asText().isEmpty()) message.setJMSType(m.get("Type").asText());
        if (!m.get("CorrelationID").asText().isEmpty()) message.setJMSCorrelationID(m.get("CorrelationID").asText());
        message.setJMSReplyTo(destination(m.get("ReplyTo").asText()));
        return message;
    }

    static Set<? extends Map.Entry<?, ?>> entries(Object map) {
        return (map == null ? Map.of() : (Map<?, ?>) map).entrySet();
    }

    static void add(ArrayNode results, Message message) throws Exception {
        if (message == null) return;
        ObjectNode m = results.addObject();
        m.put("Compress", Provider.compressed(message)); // reading resets it
        m.set("Body", encode(body(message, m)));

        Map<String, Object> properties = new HashMap<>();
        for (Enumeration<?> names = message.getPropertyNames(); names.hasMoreElements(); ) {
            String name = (String) names.nextElement();
            properties.put(name, message.getObjectProperty(name));
        }
        properties.remove("JMSXGroupSeq", 0); // every message of a group has it
        m.set("Properties", encode(properties));

        m.put("ID", message.getJMSMessageID()).put("Type", message.getJMSType());
        m.put("CorrelationID", message.getJMSCorrelationID()).put("ReplyTo", Provider.name(message.getJMSReplyTo()));
        m.put("Priority", message.getJMSPriority()).put("Expiration", message.getJMSExpiration());
        m.put("NonPersistent", message.getJMSDeliveryMode() == DeliveryMode.NON_PERSISTENT);
        m.put("Redelivered", message.getJMSRedelivered());
    }

    /** Returns the content, and sets the kind in m. */
    static Object body(Message message, ObjectNode m) throws JMSException {
        if (message instanceof TextMessage) {
            m.put("Kind", "text");
            return ((TextMessage) message).getText();
        }
        if (message instanceof ObjectMessage) {
            m.put("Kind", "object");
            return ((ObjectMessage) message).getObject();
        }
        if (message instanceof BytesMessage) {
            m.put("Kind", "bytes");
            ByteArrayOutputStream all = new ByteArrayOutputStream();
            byte[] part = new byte[8192];
            for (int n; (n = ((BytesMessage) message).readBytes(part)) > 0; ) all.write(part, 0, n);
            return all.toByteArray();
        }
        if (message instanceof MapMessage) {
            m.put("Kind", "map");
            Map<String, Object> map = new HashMap<>();
            for (Enumeration<?> names = ((MapMessage) message).getMapNames(); names.hasMoreElements(); ) {
                String name = (String) names.nextElement();
                map.put(name, ((MapMessage) message).getObject(name));
            }
            return map;
        }
        if (message instanceof StreamMessage) {
            m.put("Kind", "stream");
            List<Object> items = new ArrayList<>();
            try {
                while (true) items.add(((StreamMessage) message).readObject());
            } catch (MessageEOFException end) {
                return items;
            }
        }
        m.put("Kind", "empty");
        return null;
    }

    /** A value travels with the simple name of its class, as in {"Class": "Long", "Text": "7"}. */
    static Object decode(JsonNode value) {
        String text = value.path("Text").asText();
        switch (value.get("Class").asText()) {
            case "String": return text;
            case "Integer": return Integer.valueOf(text);
            case "Long": return Long.valueOf(text);
            case "Short": return Short.valueOf(text);
            case "Byte": return Byte.valueOf(text);
            case "Float": return Float.valueOf(text);
            case "Double": return Double.valueOf(text);
            case "Boolean": return Boolean.valueOf(text);
            case "Character": return text.charAt(0);
            case "byte[]": return Base64.getDecoder().decode(text);
            case "Order":
                Order order = new Order();
                order.id = text;
                return order;
            case "Map":
                Map<String, Object> map = new LinkedHashMap<>();
                value.path("Map").fields().forEachRemaining(e -> map.put(e.getKey(), decode(e.getValue())));
                return map;
            case "List":
                List<Object> list = new ArrayList<>();
                value.path("List").forEach(item -> list.add(decode(item)));
                return list;
            default: return null;
        }
    }

    static ObjectNode encode(Object value) {
        ObjectNode node = JSON.createObjectNode();
        value = Provider.plain(value);
        if (value == null) return node.put("Class", "null");
        if (value instanceof Map) {
            ObjectNode map = node.put("Class", "Map").putObject("Map");
            for (var e : entries(value)) map.set(e.getKey().toString(), encode(e.getValue()));
            return node;
        }
        if (value instanceof List) {
            ArrayNode list = node.put("Class", "List").putArray("List");
            for (Object item : (List<?>) value) list.add(encode(item));
            return node;
        }
        node.put("Class", value.getClass().getSimpleName());
        if (value instanceof byte[]) return node.put("Text", Base64.getEncoder().encodeToString((byte[]) value));
        return node.put("Text", value instanceof Order ? ((Order) value).id : value.toString());
    }
}
