-- Responses of idempotent HTTP endpoints. Each is committed with the claim of the same consumer and key.
CREATE TABLE IF NOT EXISTS sekali_responses (
    message_key TEXT COLLATE "C" NOT NULL,
    consumer    TEXT COLLATE "C" NOT NULL,
    fingerprint BYTEA NOT NULL,
    status      INTEGER NOT NULL,
    header      BYTEA NOT NULL,
    body        BYTEA NOT NULL,
    stored_at   TIMESTAMPTZ NOT NULL,
    PRIMARY KEY (message_key, consumer)
);
CREATE INDEX IF NOT EXISTS sekali_responses_age ON sekali_responses (consumer, stored_at);
