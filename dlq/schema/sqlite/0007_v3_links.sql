-- Finds letters by their causes and their correlation id. link is a hash of one of these.
CREATE TABLE IF NOT EXISTS sekali_letter_links (
    id        INTEGER PRIMARY KEY,
    link      INTEGER NOT NULL,
    letter_id INTEGER NOT NULL
);
CREATE INDEX IF NOT EXISTS sekali_letter_links_link ON sekali_letter_links (link, letter_id);
CREATE INDEX IF NOT EXISTS sekali_letter_links_letter ON sekali_letter_links (letter_id);
-- NULL: the collector wrote no links, so a search reads the letter's envelope.
ALTER TABLE sekali_dead_letters ADD COLUMN linked INTEGER;
CREATE INDEX IF NOT EXISTS sekali_dead_letters_linked ON sekali_dead_letters (linked);
CREATE INDEX IF NOT EXISTS sekali_dead_letters_key ON sekali_dead_letters (message_key);
