-- The bodies that exceed max_allowed_packet, also those before an edit. owner_id is a letter, and digest is the body's SHA-256.
CREATE TABLE IF NOT EXISTS sekali_letter_parts (
    owner_id BIGINT        NOT NULL,
    digest   VARBINARY(32) NOT NULL,
    number   INTEGER       NOT NULL,
    content  MEDIUMBLOB    NOT NULL,
    PRIMARY KEY (owner_id, digest, number)
) ENGINE = InnoDB;
