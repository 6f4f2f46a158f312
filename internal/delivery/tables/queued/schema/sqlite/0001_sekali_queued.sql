-- Retries, redrives and uncollected dead letters of brokers that have no queues for them. topic is the name of the queue.
-- A row with behind = 1 waits for the earlier rows of its lane, and has no due_at. While a process holds a row, due_at is
-- the end of its lease. lane is a hash of lane_name. All texts are percent-encoded.
CREATE TABLE IF NOT EXISTS sekali_queued (
    id         INTEGER PRIMARY KEY AUTOINCREMENT,
    broker     TEXT    NOT NULL,
    topic      TEXT    NOT NULL,
    lane       TEXT    NOT NULL,
    lane_name  TEXT    NOT NULL,
    behind     INTEGER NOT NULL,
    due_at     INTEGER,
    holder     TEXT    NOT NULL DEFAULT '',
    version    INTEGER NOT NULL DEFAULT 0,
    event_id   TEXT    NOT NULL,
    uuid       TEXT    NOT NULL,
    metadata   TEXT    NOT NULL,
    payload    BLOB    NOT NULL,
    created_at INTEGER NOT NULL
);
CREATE INDEX IF NOT EXISTS sekali_queued_due ON sekali_queued (topic, due_at, id);
CREATE INDEX IF NOT EXISTS sekali_queued_lane ON sekali_queued (topic, behind, lane, id);
