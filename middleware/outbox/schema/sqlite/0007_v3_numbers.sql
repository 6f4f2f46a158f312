-- The last number of each ordered group. counter is a hash of the topic or stream, and the group.
CREATE TABLE IF NOT EXISTS sekali_outbox_numbers (
    counter     TEXT NOT NULL PRIMARY KEY,
    last_number BIGINT NOT NULL
);
