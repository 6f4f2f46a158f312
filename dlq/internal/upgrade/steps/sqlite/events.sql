-- The number of each redrive moves into the text of the event that began it.
UPDATE sekali_dead_letter_events SET note = 'redrive ' || n || ', ' || note WHERE what = 'sending' AND n > 0;
CREATE TABLE sekali_upgrade AS
    SELECT id, letter_id, at, what, state, run_id, who, why, note FROM sekali_dead_letter_events;
DROP TABLE sekali_dead_letter_events;
-- include schema/sqlite/0002_sekali_dead_letter_events.sql
INSERT INTO sekali_dead_letter_events SELECT * FROM sekali_upgrade;
DROP TABLE sekali_upgrade;
