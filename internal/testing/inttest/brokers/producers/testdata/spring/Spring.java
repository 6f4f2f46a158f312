package sekali;

import jakarta.jms.ConnectionFactory;
import jakarta.jms.Message;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Scanner;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.springframework.amqp.core.BindingBuilder;
import org.springframework.amqp.core.DirectExchange;
import org.springframework.amqp.core.Queue;
import org.springframework.amqp.rabbit.config.RetryInterceptorBuilder;
import org.springframework.amqp.rabbit.connection.CachingConnectionFactory;
import org.springframework.amqp.rabbit.core.RabbitAdmin;
import org.springframework.amqp.rabbit.core.RabbitTemplate;
import org.springframework.amqp.rabbit.listener.SimpleMessageListenerContainer;
import org.springframework.amqp.rabbit.retry.MessageRecoverer;
import org.springframework.amqp.rabbit.retry.RejectAndDontRequeueRecoverer;
import org.springframework.amqp.rabbit.retry.RepublishMessageRecoverer;
import org.springframework.jms.connection.SingleConnectionFactory;
import org.springframework.jms.core.JmsTemplate;
import org.springframework.jms.support.converter.JacksonJsonMessageConverter;
import tools.jackson.databind.json.JsonMapper;

/** Runs Spring's templates: one job for each line of standard input. jvm_test.go describes the jobs. */
public class Spring {
    static final long TIMEOUT = 60_000;

    public record Order(String id, String item) {}

    public record Job(String template, String pattern, URI broker, String queue, int count) {
        String replies() {
            return queue + ".replies";
        }
    }

    public record Result(List<String> values, String error) {}

    public static void main(String[] args) {
        var json = new JsonMapper();
        for (var lines = new Scanner(System.in, StandardCharsets.UTF_8); lines.hasNextLine(); ) {
            var job = json.readValue(lines.nextLine(), Job.class);
            var values = new ArrayList<String>();
            var error = "";
            try {
                run(job, values);
            } catch (Exception e) {
                e.printStackTrace();
                error = e.toString();
            }
            System.out.writeBytes(json.writeValueAsBytes(new Result(values, error)));
            System.out.println();
        }
        System.exit(0);
    }

    static void run(Job job, List<String> values) throws Exception {
        if (job.template.equals("kafka")) {
            SpringKafka.run(job, values);
            return;
        }

        var url = "tcp://" + job.broker.getHost() + ":" + job.broker.getPort();
        var login = job.broker.getUserInfo().split(":", 2);
        switch (job.template) {
            case "rabbit" -> rabbit(job, values);
            case "listener" -> fail(job, values);
            case "activemq" -> jms(job, values,
                new org.apache.activemq.ActiveMQConnectionFactory(login[0], login[1], url));
            case "artemis" -> jms(job, values,
                new org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory(url, login[0], login[1]));
            default -> throw new IllegalArgumentException(job.template);
        }
    }

    static Order order(int n) {
        return new Order("o-" + n, "lamp");
    }

    static String describe(Object received) {
        if (received == null) {
            throw new IllegalStateException("no message came in time");
        }
        return received instanceof byte[] bytes ? "bytes " + new String(bytes, StandardCharsets.UTF_8) : "" + received;
    }

    static void jms(Job job, List<String> values, ConnectionFactory factory) throws Exception {
        var connection = new SingleConnectionFactory(factory);
        var converter = new JacksonJsonMessageConverter();
        converter.setTypeIdPropertyName("_type");
        converter.setTypeIdMappings(Map.of(Order.class.getName(), Order.class));

        var template = new JmsTemplate(connection);
        template.setReceiveTimeout(TIMEOUT);
        if (!job.pattern.equals("default converter")) {
            template.setMessageConverter(converter);
        }

        try {
            for (int n = 0; n < job.count; n++) {
                var order = order(n);
                values.add(describe(switch (job.pattern) {
                    case "default converter", "JSON converter" -> template.receiveAndConvert(job.queue);
                    case "temporary queue" -> converter.fromMessage(
                        template.sendAndReceive(job.queue, session -> converter.toMessage(order, session)));
                    case "correlation ID", "message ID" -> selectReply(job, template, order);
                    default -> throw new IllegalArgumentException(job.pattern);
                }));
            }
        } finally {
            connection.destroy();
        }
    }

    static Object selectReply(Job job, JmsTemplate template, Order order) throws Exception {
        var correlation = job.pattern.equals("correlation ID") ? "c:" + order.id : null;
        var sent = new Message[1];
        template.send(job.queue, session -> {
            sent[0] = template.getMessageConverter().toMessage(order, session);
            sent[0].setJMSReplyTo(session.createQueue(job.replies()));
            sent[0].setJMSCorrelationID(correlation);
            return sent[0];
        });

        var id = correlation != null ? correlation : sent[0].getJMSMessageID();
        return template.receiveSelectedAndConvert(job.replies(), "JMSCorrelationID = '" + id + "'");
    }

    /** Runs a listener that fails until Spring has given up job.count messages. */
    static void fail(Job job, List<String> values) throws InterruptedException {
        var connection = new CachingConnectionFactory(job.broker);
        MessageRecoverer recoverer = job.pattern.equals("republish")
            ? new RepublishMessageRecoverer(new RabbitTemplate(connection), "errors")
            : new RejectAndDontRequeueRecoverer();
        var givenUp = new LinkedBlockingQueue<String>();
        MessageRecoverer recording = (message, cause) -> {
            try {
                recoverer.recover(message, cause);
            } finally {
                givenUp.add(message.getMessageProperties().getMessageId());
            }
        };

        var listener = new SimpleMessageListenerContainer(connection);
        listener.setQueueNames(job.queue);
        listener.setReceiveTimeout(50); // stop waits that long
        listener.setAdviceChain(RetryInterceptorBuilder.stateless()
            .maxRetries(1).backOffOptions(1, 1, 1).recoverer(recording).build());
        listener.setMessageListener(message -> {
            throw new IllegalStateException("card declined");
        });

        try {
            listener.start();
            while (values.size() < job.count) {
                values.add(describe(givenUp.poll(TIMEOUT, TimeUnit.MILLISECONDS)));
            }
        } finally {
            listener.stop();
            connection.destroy();
        }
    }

    static void rabbit(Job job, List<String> values) {
        var connection = new CachingConnectionFactory(job.broker);
        var admin = new RabbitAdmin(connection);
        var listener = new SimpleMessageListenerContainer(connection);

        var template = new RabbitTemplate(connection);
        template.setReplyTimeout(TIMEOUT);
        template.setBeforePublishPostProcessors(request -> {
            request.getMessageProperties().setHeader("event_id", job.pattern + " " + values.size());
            return request;
        });
        if (!job.pattern.equals("default converter")) {
            template.setMessageConverter(
                new org.springframework.amqp.support.converter.JacksonJsonMessageConverter("sekali"));
        }

        try {
            switch (job.pattern) {
                case "default converter", "JSON converter" -> admin.declareQueue(new Queue(job.queue));
                case "direct reply-to" -> {}
                case "temporary queue" -> template.setUseTemporaryReplyQueues(true);
                case "fixed queue", "exchange and key" -> {
                    var replies = new Queue(job.replies());
                    var exchange = new DirectExchange("answers");
                    admin.declareQueue(replies);
                    admin.declareExchange(exchange);
                    admin.declareBinding(BindingBuilder.bind(replies).to(exchange).with(job.queue));

                    template.setReplyAddress(job.pattern.equals("fixed queue") ? job.replies() : "answers/" + job.queue);
                    listener.setQueues(replies);
                    listener.setReceiveTimeout(50); // stop waits that long
                    listener.setMessageListener(template);
                    listener.start();
                }
                default -> throw new IllegalArgumentException(job.pattern);
            }

            for (int n = 0; n < job.count; n++) {
                values.add(describe(job.pattern.endsWith("converter")
                    ? template.receiveAndConvert(job.queue, TIMEOUT)
                    : template.convertSendAndReceive(job.queue, order(n))));
            }
        } finally {
            listener.stop();
            template.stop();
            connection.destroy();
        }
    }
}
