-- A row that leaves by itself once a queue takes it has a positive hash of its owner and topic here. Its refused_at can
-- lie in the future: until then, it counts as waiting. 0 means that the row needs an operator. With NULL, the reason decides.
ALTER TABLE sekali_outbox_aside ADD COLUMN parked_for BIGINT;
CREATE INDEX IF NOT EXISTS sekali_outbox_aside_parked ON sekali_outbox_aside (parked_for, created_at, id);
CREATE INDEX IF NOT EXISTS sekali_outbox_aside_refused ON sekali_outbox_aside (refused_at);
