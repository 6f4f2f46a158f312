-- The number of each redrive moves into the text of the event that began it. This can run twice.
UPDATE sekali_dead_letter_events SET note = concat('redrive ', n, ', ', note), n = 0 WHERE what = 'sending' AND n > 0;
