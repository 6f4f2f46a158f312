-- Responses of idempotent HTTP endpoints. Each is committed with the claim of the same consumer and key.
CREATE TABLE IF NOT EXISTS sekali_responses (
    id          INTEGER PRIMARY KEY,
    message_key TEXT NOT NULL,
    consumer    TEXT NOT NULL,
    fingerprint BLOB NOT NULL,
    status      INTEGER NOT NULL,
    stored_at   INTEGER NOT NULL,
    header      BLOB NOT NULL,
    body        BLOB NOT NULL,
    UNIQUE (message_key, consumer)
);
CREATE INDEX IF NOT EXISTS sekali_responses_age ON sekali_responses (consumer, stored_at);
