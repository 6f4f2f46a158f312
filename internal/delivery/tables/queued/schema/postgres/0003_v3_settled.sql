-- The log had reached the offset epoch_until by leader_epoch. That counts only while epoch_version is the row's version.
ALTER TABLE sekali_offsets ADD COLUMN leader_epoch INTEGER;
ALTER TABLE sekali_offsets ADD COLUMN epoch_until BIGINT;
ALTER TABLE sekali_offsets ADD COLUMN epoch_version BIGINT;

-- The partition was taken over from old_group, which is percent-encoded, at old_offset. hand_back is 1 while an operator
-- wants another program to read it.
ALTER TABLE sekali_offsets ADD COLUMN old_group TEXT;
ALTER TABLE sekali_offsets ADD COLUMN old_offset BIGINT;
ALTER TABLE sekali_offsets ADD COLUMN hand_back SMALLINT;

-- The consumer group that has last stored the position, percent-encoded.
ALTER TABLE sekali_offsets ADD COLUMN own_group TEXT;

-- Which records above next_offset are done, as JSON. It counts only while it names the row's version and next_offset.
ALTER TABLE sekali_offsets ADD COLUMN settled TEXT;
