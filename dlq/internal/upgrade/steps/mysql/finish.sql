ALTER TABLE sekali_runs
    DROP COLUMN reason, DROP COLUMN who, DROP COLUMN why, DROP COLUMN config,
    DROP COLUMN counts, DROP COLUMN queues, DROP COLUMN bound, DROP COLUMN last_id;
