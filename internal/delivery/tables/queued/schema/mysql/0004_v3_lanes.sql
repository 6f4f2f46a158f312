-- A transaction locks the row of its message's lane. The rows have no other meaning.
CREATE TABLE IF NOT EXISTS sekali_lane_locks (
    id INTEGER NOT NULL,
    PRIMARY KEY (id)
) ENGINE = InnoDB;

-- may_probe is 1 for a retry that may run before due_at. owner_part is the Kafka partition whose reader must run the row.
ALTER TABLE sekali_queued ADD COLUMN may_probe SMALLINT;
ALTER TABLE sekali_queued ADD COLUMN owner_part INTEGER;
