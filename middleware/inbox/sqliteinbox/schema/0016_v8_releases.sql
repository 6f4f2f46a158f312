-- The handlers of the instance's release as JSON, and their digest. Instances of another release leave it the messages
-- that only it can handle.
ALTER TABLE sekali_instances ADD COLUMN release_digest TEXT;
ALTER TABLE sekali_instances ADD COLUMN release_handlers TEXT;
