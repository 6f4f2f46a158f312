-- The log had reached the offset epoch_until by leader_epoch. That counts only while epoch_version is the row's version.
ALTER TABLE sekali_offsets ADD COLUMN leader_epoch INTEGER;
ALTER TABLE sekali_offsets ADD COLUMN epoch_until BIGINT;
ALTER TABLE sekali_offsets ADD COLUMN epoch_version BIGINT;

-- Which records above next_offset are done, as JSON. It counts only while it names the row's version and next_offset.
ALTER TABLE sekali_offsets ADD COLUMN settled LONGBLOB;
