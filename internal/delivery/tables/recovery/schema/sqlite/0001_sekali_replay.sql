-- Messages that the broker has confirmed. All texts are percent-encoded, as in sekali_outbox.
CREATE TABLE IF NOT EXISTS sekali_sent (
    id         INTEGER PRIMARY KEY AUTOINCREMENT,
    event_id   TEXT NOT NULL,
    topic      TEXT NOT NULL,
    uuid       TEXT NOT NULL,
    metadata   TEXT NOT NULL,
    payload    BLOB NOT NULL,
    broker     TEXT NOT NULL,
    sent_at    INTEGER NOT NULL,
    keep_until INTEGER NOT NULL
);
CREATE INDEX IF NOT EXISTS sekali_sent_at ON sekali_sent (sent_at, id);
CREATE INDEX IF NOT EXISTS sekali_sent_until ON sekali_sent (keep_until);

-- Which topic a consumer reads, and what a replay to it may rely on.
CREATE TABLE IF NOT EXISTS sekali_subscriptions (
    consumer      TEXT NOT NULL,
    topic         TEXT NOT NULL,
    broker        TEXT NOT NULL,
    outbox_owner  TEXT NOT NULL,
    first_horizon INTEGER,
    derives_since INTEGER,
    PRIMARY KEY (consumer, topic)
);

-- What became of an event if its claim does not tell: it was skipped, it waits for a retry, or a func made its key.
CREATE TABLE IF NOT EXISTS sekali_receipts (
    consumer    TEXT NOT NULL,
    event_id    TEXT NOT NULL,
    message_key TEXT NOT NULL,
    skipped     INTEGER NOT NULL,
    retry_at    INTEGER,
    noted_at    INTEGER NOT NULL,
    PRIMARY KEY (consumer, event_id)
);

-- Restores of this database. The row with the highest id is the present one. phase is hold, replay or done.
CREATE TABLE IF NOT EXISTS sekali_restores (
    id          INTEGER PRIMARY KEY AUTOINCREMENT,
    restored_at INTEGER NOT NULL,
    phase       TEXT NOT NULL,
    changed_at  INTEGER NOT NULL
);
