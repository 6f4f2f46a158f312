-- SQLite cannot add stored columns, so the table is made anew. It keeps its sequence: messages in flight carry ids.
-- redrives counts from the last reopening.
CREATE TABLE sekali_upgrade AS SELECT
    id, state, identity, queue, '' AS virtual_host, source, consumer_name, message_key, no_key, fingerprint, guessed,
    body_print, reason, error_text, kind, shape, attempts, first_failure, died_at, claimed_at, collected_at, changed_at,
    seen, redrives - spared AS redrives, run_id, sent_key, NULL AS sent_at, copy_of, merged_into, size, amqp, envelope,
    body
FROM sekali_dead_letters;
UPDATE sqlite_sequence SET name = 'sekali_upgrade' WHERE name = 'sekali_dead_letters';
DROP TABLE sekali_dead_letters;
-- include schema/sqlite/0001_sekali_dead_letters.sql
UPDATE sqlite_sequence SET name = 'sekali_dead_letters' WHERE name = 'sekali_upgrade';
INSERT INTO sekali_dead_letters SELECT * FROM sekali_upgrade;
DROP TABLE sekali_upgrade;
