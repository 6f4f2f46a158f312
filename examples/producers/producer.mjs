// Sends one event to RabbitMQ with amqplib. A second run sends a duplicate, which Sekali skips.
// See docs/guides/codecs.md#producers-in-other-languages.
import amqp from "amqplib";

const connection = await amqp.connect(process.env.RABBITMQ_URL);
const channel = await connection.createConfirmChannel();
channel.on("return", () => { throw new Error("there is no such queue"); });
channel.sendToQueue("orders", Buffer.from('{"item":"lamp"}'), {
  headers: { event_id: "order-1" },
  persistent: true,
  mandatory: true,
});
await channel.waitForConfirms();
await connection.close();
