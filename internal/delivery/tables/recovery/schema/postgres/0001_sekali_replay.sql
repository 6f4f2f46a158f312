-- Messages that the broker has confirmed. All texts are percent-encoded, as in sekali_outbox.
CREATE TABLE IF NOT EXISTS sekali_sent (
    id         BIGSERIAL PRIMARY KEY,
    event_id   TEXT NOT NULL,
    topic      TEXT NOT NULL,
    uuid       TEXT NOT NULL,
    metadata   TEXT NOT NULL,
    payload    BYTEA NOT NULL,
    broker     TEXT NOT NULL,
    sent_at    TIMESTAMPTZ NOT NULL,
    keep_until TIMESTAMPTZ NOT NULL
);
CREATE INDEX IF NOT EXISTS sekali_sent_at ON sekali_sent (sent_at, id);
CREATE INDEX IF NOT EXISTS sekali_sent_until ON sekali_sent (keep_until);

-- Which topic a consumer reads, and what a replay to it may rely on.
CREATE TABLE IF NOT EXISTS sekali_subscriptions (
    consumer      TEXT COLLATE "C" NOT NULL,
    topic         TEXT COLLATE "C" NOT NULL,
    broker        TEXT NOT NULL,
    outbox_owner  TEXT NOT NULL,
    first_horizon TIMESTAMPTZ,
    derives_since TIMESTAMPTZ,
    PRIMARY KEY (consumer, topic)
);

-- What became of an event if its claim does not tell: it was skipped, it waits for a retry, or a func made its key.
CREATE TABLE IF NOT EXISTS sekali_receipts (
    consumer    TEXT COLLATE "C" NOT NULL,
    event_id    TEXT COLLATE "C" NOT NULL,
    message_key TEXT COLLATE "C" NOT NULL,
    skipped     BOOLEAN NOT NULL,
    retry_at    TIMESTAMPTZ,
    noted_at    TIMESTAMPTZ NOT NULL,
    PRIMARY KEY (consumer, event_id)
);

-- Restores of this database. The row with the highest id is the present one. phase is hold, replay or done.
CREATE TABLE IF NOT EXISTS sekali_restores (
    id          BIGSERIAL PRIMARY KEY,
    restored_at TIMESTAMPTZ NOT NULL,
    phase       TEXT NOT NULL,
    changed_at  TIMESTAMPTZ NOT NULL
);
