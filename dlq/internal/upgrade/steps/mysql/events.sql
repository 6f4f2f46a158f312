ALTER TABLE sekali_dead_letter_events DROP COLUMN n;
