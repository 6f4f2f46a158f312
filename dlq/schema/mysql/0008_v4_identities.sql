-- A row says that a letter was sent with another key or content than it arrived with. It outlasts the letter, and expires with
-- the claim of sent_key. letter_id and collected_at name the letter. arrived_key is a hash, and so are the two buckets, by which
-- copies find the row. sent_key is in stored form; given_key is its original, if a redrive gave it.
CREATE TABLE IF NOT EXISTS sekali_letter_identities (
    id                  BIGINT NOT NULL AUTO_INCREMENT PRIMARY KEY,
    letter_id           BIGINT NOT NULL,
    collected_at        DATETIME(6) NOT NULL,
    consumer_name       VARBINARY(100) NOT NULL,
    arrived_key         VARBINARY(32) NOT NULL,
    arrived_bucket      VARBINARY(32) NOT NULL,
    arrived_fingerprint BLOB NOT NULL,
    arrived_content     BLOB NOT NULL,
    given_key           BLOB NOT NULL,
    sent_key            VARBINARY(200) NOT NULL,
    sent_bucket         VARBINARY(32) NOT NULL,
    sent_fingerprint    BLOB NOT NULL,
    sent_content        BLOB NOT NULL,
    sent_at             DATETIME(6) NOT NULL
) ENGINE = InnoDB;
CREATE INDEX sekali_letter_identities_letter ON sekali_letter_identities (letter_id);
CREATE INDEX sekali_letter_identities_key ON sekali_letter_identities (arrived_key);
CREATE INDEX sekali_letter_identities_arrived ON sekali_letter_identities (arrived_bucket);
CREATE INDEX sekali_letter_identities_sent ON sekali_letter_identities (sent_bucket);
CREATE INDEX sekali_letter_identities_claim ON sekali_letter_identities (sent_key);
