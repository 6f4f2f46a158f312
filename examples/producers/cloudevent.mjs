// Sends one structured CloudEvent to RabbitMQ. Its idempotency key is its source and id.
// See docs/guides/codecs.md#cloudevents.
import amqp from "amqplib";
import { CloudEvent, HTTP } from "cloudevents";

const event = new CloudEvent({
  source: "/shop",
  id: "order-1",
  time: "2026-12-17T10:00:00Z", // when it happened, not when you send it
  type: "order.placed",
  data: { item: "lamp" },
});
const { headers, body } = HTTP.structured(event);
const connection = await amqp.connect(process.env.RABBITMQ_URL);
const channel = await connection.createConfirmChannel();
channel.on("return", () => { throw new Error("there is no such queue"); });
channel.sendToQueue("orders", Buffer.from(body), { contentType: headers["content-type"], persistent: true, mandatory: true });
await channel.waitForConfirms();
await connection.close();
