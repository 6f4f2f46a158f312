-- Which instance may begin to consume from a queue of RabbitMQ that has lanes. id is a hash of the consumer and the queue.
CREATE TABLE IF NOT EXISTS sekali_turns (
    id      VARBINARY(32) NOT NULL,
    holder  VARBINARY(32) NOT NULL,
    ends_at DATETIME(6)   NOT NULL,
    PRIMARY KEY (id)
) ENGINE = InnoDB;
