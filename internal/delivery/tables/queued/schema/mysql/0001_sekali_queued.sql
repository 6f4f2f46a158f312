-- Retries, redrives and uncollected dead letters of brokers that have no queues for them. topic is the name of the queue.
-- A row with behind = 1 waits for the earlier rows of its lane, and has no due_at. While a process holds a row, due_at is
-- the end of its lease. lane is a hash of lane_name. All texts are percent-encoded.
CREATE TABLE IF NOT EXISTS sekali_queued (
    id         BIGINT          NOT NULL AUTO_INCREMENT PRIMARY KEY,
    broker     VARBINARY(1024) NOT NULL,
    topic      VARBINARY(1024) NOT NULL,
    lane       VARBINARY(32)   NOT NULL,
    lane_name  LONGBLOB        NOT NULL,
    behind     SMALLINT        NOT NULL,
    due_at     DATETIME(6),
    holder     VARBINARY(32)   NOT NULL DEFAULT '',
    version    BIGINT          NOT NULL DEFAULT 0,
    event_id   LONGBLOB        NOT NULL,
    uuid       LONGBLOB        NOT NULL,
    metadata   LONGBLOB        NOT NULL,
    payload    LONGBLOB        NOT NULL,
    created_at DATETIME(6)     NOT NULL,
    KEY sekali_queued_due (topic, due_at, id),
    KEY sekali_queued_lane (topic, behind, lane, id)
) ENGINE = InnoDB;
