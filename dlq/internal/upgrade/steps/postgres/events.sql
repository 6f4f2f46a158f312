-- The number of each redrive moves into the text of the event that began it.
UPDATE sekali_dead_letter_events SET note = 'redrive ' || n || ', ' || note WHERE what = 'sending' AND n > 0;
ALTER TABLE sekali_dead_letter_events
    DROP COLUMN n, ALTER at DROP DEFAULT, ALTER who TYPE TEXT, ALTER why TYPE TEXT, ALTER note TYPE TEXT;
