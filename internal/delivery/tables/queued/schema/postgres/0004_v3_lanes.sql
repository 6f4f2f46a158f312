-- may_probe is 1 for a retry that may run before due_at. owner_part is the Kafka partition whose reader must run the row.
ALTER TABLE sekali_queued ADD COLUMN may_probe SMALLINT;
ALTER TABLE sekali_queued ADD COLUMN owner_part INTEGER;
