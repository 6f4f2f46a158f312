-- How far each queue has read each partition of its Kafka topic. All records below next_offset are done. While stopped is
-- not empty, the partition waits for an operator, and the found_ columns say what Kafka had. broker and queue are
-- percent-encoded.
CREATE TABLE IF NOT EXISTS sekali_offsets (
    broker         TEXT    NOT NULL,
    queue          TEXT    NOT NULL,
    part           INTEGER NOT NULL,
    topic          TEXT    NOT NULL,
    topic_id       TEXT    NOT NULL,
    first_offset   INTEGER NOT NULL,
    next_offset    INTEGER NOT NULL,
    stopped        TEXT    NOT NULL,
    found_topic_id TEXT    NOT NULL,
    found_group    INTEGER NOT NULL,
    found_start    INTEGER NOT NULL,
    found_end      INTEGER NOT NULL,
    version        INTEGER NOT NULL,
    updated_at     INTEGER NOT NULL,
    PRIMARY KEY (broker, queue, part)
);
