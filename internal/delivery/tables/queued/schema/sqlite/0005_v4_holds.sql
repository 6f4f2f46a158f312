-- A row with held_for has no message, and is never due: its lane waits for the dead letter with this ID.
-- held_key (percent-encoded) and held_print recognise the copies of that letter's message.
ALTER TABLE sekali_queued ADD COLUMN held_for INTEGER;
ALTER TABLE sekali_queued ADD COLUMN held_key TEXT;
ALTER TABLE sekali_queued ADD COLUMN held_print TEXT;
