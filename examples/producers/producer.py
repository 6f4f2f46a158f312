# Sends one event to RabbitMQ with pika. A second run sends a duplicate, which Sekali skips.
# See docs/guides/codecs.md#producers-in-other-languages.
import os

import pika

connection = pika.BlockingConnection(pika.URLParameters(os.environ["RABBITMQ_URL"]))
channel = connection.channel()
channel.confirm_delivery()  # basic_publish waits for the broker
channel.basic_publish(
    exchange="",
    routing_key="orders",
    body=b'{"item":"lamp"}',
    properties=pika.BasicProperties(headers={"event_id": "order-1"}, delivery_mode=2),
    mandatory=True,  # fails without a queue
)
connection.close()
