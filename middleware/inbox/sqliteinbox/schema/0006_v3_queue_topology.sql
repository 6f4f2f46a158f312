-- The consumer's dead letter queue and retry steps as JSON, if they are not the defaults. The operators' tools read it.
ALTER TABLE sekali_consumers ADD COLUMN queue_topology TEXT;
