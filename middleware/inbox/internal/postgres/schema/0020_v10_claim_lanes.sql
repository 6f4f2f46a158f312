-- The lane and the type of the message, as UTF-8 of at most 200 bytes. Both are NULL for a message without a lane.
ALTER TABLE processed_messages ADD COLUMN sekali_lane BYTEA;
ALTER TABLE processed_messages ADD COLUMN sekali_type BYTEA;
CREATE INDEX IF NOT EXISTS sekali_claims_lane ON processed_messages (sekali_lane, processed_at) WHERE sekali_lane IS NOT NULL;
