-- The payloads that exceed max_allowed_packet. owner_id is a row of sekali_queued, and digest is the payload's SHA-256.
CREATE TABLE IF NOT EXISTS sekali_queued_parts (
    owner_id BIGINT        NOT NULL,
    digest   VARBINARY(32) NOT NULL,
    number   INTEGER       NOT NULL,
    content  MEDIUMBLOB    NOT NULL,
    PRIMARY KEY (owner_id, digest, number)
) ENGINE = InnoDB;
