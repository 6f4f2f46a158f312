-- Responses of idempotent HTTP endpoints. Each is committed with the claim of the same consumer and key.
CREATE TABLE IF NOT EXISTS sekali_responses (
    message_key VARBINARY(255) NOT NULL,
    consumer    VARBINARY(255) NOT NULL,
    fingerprint VARBINARY(255) NOT NULL,
    status      INT NOT NULL,
    header      LONGBLOB NOT NULL,
    body        LONGBLOB NOT NULL,
    stored_at   DATETIME(6) NOT NULL,
    PRIMARY KEY (message_key, consumer),
    KEY sekali_responses_age (consumer, stored_at)
) ENGINE = InnoDB;
