-- Which instance may begin to consume from a queue of RabbitMQ that has lanes. id is a hash of the consumer and the queue.
CREATE TABLE IF NOT EXISTS sekali_turns (
    id      TEXT        NOT NULL,
    holder  TEXT        NOT NULL,
    ends_at TIMESTAMPTZ NOT NULL,
    PRIMARY KEY (id)
);
