ALTER TABLE sekali_dead_letters
    DROP INDEX sekali_dead_letters_identity, DROP INDEX sekali_dead_letters_content,
    DROP COLUMN content, DROP COLUMN token, DROP COLUMN spared, DROP COLUMN send_n, DROP COLUMN once,
    MODIFY guessed BOOLEAN NOT NULL, MODIFY amqp BOOLEAN NOT NULL,
    MODIFY seen BIGINT NOT NULL, MODIFY redrives BIGINT NOT NULL, MODIFY run_id VARBINARY(64) NOT NULL,
    MODIFY copy_of BIGINT NOT NULL, MODIFY merged_into BIGINT NOT NULL,
    ADD COLUMN virtual_host VARBINARY(255) NOT NULL AFTER queue,
    ADD COLUMN sent_at DATETIME(6) AFTER sent_key,
    ADD COLUMN failed_since DATETIME(6) GENERATED ALWAYS AS (coalesce(first_failure, died_at, collected_at)) STORED,
    ADD COLUMN dead_since DATETIME(6) GENERATED ALWAYS AS (coalesce(died_at, collected_at)) STORED,
    ADD UNIQUE (identity),
    ADD INDEX sekali_dead_letters_count (state, kind),
    ADD INDEX sekali_dead_letters_failed (state, kind, failed_since),
    ADD INDEX sekali_dead_letters_dead (state, kind, dead_since, id);
