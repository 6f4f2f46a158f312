-- The handlers of the instance's release as JSON, and their digest. Instances of another release leave it the messages
-- that only it can handle.
ALTER TABLE sekali_instances ADD COLUMN release_digest VARBINARY(64);
ALTER TABLE sekali_instances ADD COLUMN release_handlers MEDIUMTEXT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin;
