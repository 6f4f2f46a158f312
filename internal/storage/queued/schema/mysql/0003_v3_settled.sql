-- Which records above next_offset are done, as JSON. It counts only while it names the row's version and next_offset.
ALTER TABLE sekali_offsets ADD COLUMN settled LONGBLOB;
