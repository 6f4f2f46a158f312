-- Messages that the broker has confirmed. All texts are percent-encoded, as in sekali_outbox.
CREATE TABLE IF NOT EXISTS sekali_sent (
    id         BIGINT NOT NULL AUTO_INCREMENT PRIMARY KEY,
    event_id   BLOB NOT NULL,
    topic      BLOB NOT NULL,
    uuid       BLOB NOT NULL,
    metadata   LONGBLOB NOT NULL,
    payload    LONGBLOB NOT NULL,
    broker     BLOB NOT NULL,
    sent_at    DATETIME(6) NOT NULL,
    keep_until DATETIME(6) NOT NULL,
    KEY sekali_sent_at (sent_at, id),
    KEY sekali_sent_until (keep_until)
) ENGINE = InnoDB;

-- Which topic a consumer reads, and what a replay to it may rely on.
CREATE TABLE IF NOT EXISTS sekali_subscriptions (
    consumer      VARBINARY(255) NOT NULL,
    topic         VARBINARY(255) NOT NULL,
    broker        BLOB NOT NULL,
    outbox_owner  BLOB NOT NULL,
    first_horizon DATETIME(6),
    derives_since DATETIME(6),
    PRIMARY KEY (consumer, topic)
) ENGINE = InnoDB;

-- What became of an event if its claim does not tell: it was skipped, it waits for a retry, or a func made its key.
CREATE TABLE IF NOT EXISTS sekali_receipts (
    consumer    VARBINARY(255) NOT NULL,
    event_id    VARBINARY(255) NOT NULL,
    message_key VARBINARY(255) NOT NULL,
    skipped     BOOLEAN NOT NULL,
    retry_at    DATETIME(6),
    noted_at    DATETIME(6) NOT NULL,
    PRIMARY KEY (consumer, event_id)
) ENGINE = InnoDB;

-- Restores of this database. The row with the highest id is the present one. phase is hold, replay or done.
CREATE TABLE IF NOT EXISTS sekali_restores (
    id          BIGINT NOT NULL AUTO_INCREMENT PRIMARY KEY,
    restored_at DATETIME(6) NOT NULL,
    phase       BLOB NOT NULL,
    changed_at  DATETIME(6) NOT NULL
) ENGINE = InnoDB;
