-- The handlers of the instance's release as JSON, and their digest. Instances of another release leave it the messages
-- that only it can handle.
ALTER TABLE sekali_instances ADD COLUMN release_digest VARCHAR(64) COLLATE "C";
ALTER TABLE sekali_instances ADD COLUMN release_handlers TEXT;
