-- Retries, redrives and uncollected dead letters of brokers that have no queues for them. topic is the name of the queue.
-- A row with behind = 1 waits for the earlier rows of its lane, and has no due_at. While a process holds a row, due_at is
-- the end of its lease. lane is a hash of lane_name. All texts are percent-encoded.
CREATE TABLE IF NOT EXISTS sekali_queued (
    id         BIGSERIAL   PRIMARY KEY,
    broker     TEXT        NOT NULL,
    topic      TEXT        COLLATE "C" NOT NULL,
    lane       TEXT        COLLATE "C" NOT NULL,
    lane_name  TEXT        NOT NULL,
    behind     SMALLINT    NOT NULL,
    due_at     TIMESTAMPTZ,
    holder     TEXT        NOT NULL DEFAULT '',
    version    BIGINT      NOT NULL DEFAULT 0,
    event_id   TEXT        NOT NULL,
    uuid       TEXT        NOT NULL,
    metadata   TEXT        NOT NULL,
    payload    BYTEA       NOT NULL,
    created_at TIMESTAMPTZ NOT NULL
);
CREATE INDEX IF NOT EXISTS sekali_queued_due ON sekali_queued (topic, due_at, id);
CREATE INDEX IF NOT EXISTS sekali_queued_lane ON sekali_queued (topic, behind, lane, id);
