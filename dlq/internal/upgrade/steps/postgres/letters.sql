-- redrives counts from the last reopening.
DROP INDEX IF EXISTS sekali_dead_letters_identity;
UPDATE sekali_dead_letters SET redrives = redrives - spared WHERE spared > 0;
ALTER TABLE sekali_dead_letters
    DROP COLUMN content, DROP COLUMN token, DROP COLUMN spared, DROP COLUMN send_n, DROP COLUMN once,
    ALTER COLUMN guessed TYPE BOOLEAN USING guessed <> 0,
    ALTER COLUMN amqp TYPE BOOLEAN USING amqp <> 0,
    ADD COLUMN virtual_host VARCHAR(255) COLLATE "C" NOT NULL DEFAULT '',
    ADD COLUMN sent_at TIMESTAMPTZ,
    ADD COLUMN failed_since TIMESTAMPTZ GENERATED ALWAYS AS (coalesce(first_failure, died_at, collected_at)) STORED,
    ADD COLUMN dead_since TIMESTAMPTZ GENERATED ALWAYS AS (coalesce(died_at, collected_at)) STORED,
    ADD UNIQUE (identity);
ALTER TABLE sekali_dead_letters
    ALTER virtual_host DROP DEFAULT, ALTER collected_at DROP DEFAULT, ALTER changed_at DROP DEFAULT,
    ALTER seen DROP DEFAULT, ALTER redrives DROP DEFAULT, ALTER run_id DROP DEFAULT, ALTER sent_key DROP DEFAULT,
    ALTER copy_of DROP DEFAULT, ALTER merged_into DROP DEFAULT;
