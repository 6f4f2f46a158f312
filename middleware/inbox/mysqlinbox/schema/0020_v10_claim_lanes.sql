-- The lane and the type of the message, as UTF-8 of at most 200 bytes. Both are NULL for a message without a lane.
ALTER TABLE processed_messages ADD COLUMN sekali_lane VARBINARY(200);
ALTER TABLE processed_messages ADD COLUMN sekali_type VARBINARY(200);
CREATE INDEX sekali_claims_lane ON processed_messages (sekali_lane, processed_at);
