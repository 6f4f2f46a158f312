-- How far each queue has read each partition of its Kafka topic. All records below next_offset are done. While stopped is
-- not empty, the partition waits for an operator, and the found_ columns say what Kafka had. broker and queue are
-- percent-encoded.
CREATE TABLE IF NOT EXISTS sekali_offsets (
    broker         VARBINARY(1024) NOT NULL,
    queue          VARBINARY(1024) NOT NULL,
    part           INTEGER         NOT NULL,
    topic          VARBINARY(255)  NOT NULL,
    topic_id       VARBINARY(255)  NOT NULL,
    first_offset   BIGINT          NOT NULL,
    next_offset    BIGINT          NOT NULL,
    stopped        VARBINARY(255)  NOT NULL,
    found_topic_id VARBINARY(255)  NOT NULL,
    found_group    BIGINT          NOT NULL,
    found_start    BIGINT          NOT NULL,
    found_end      BIGINT          NOT NULL,
    version        BIGINT          NOT NULL,
    updated_at     DATETIME(6)     NOT NULL,
    PRIMARY KEY (broker, queue, part)
) ENGINE = InnoDB;
