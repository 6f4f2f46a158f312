-- redrives counts from the last reopening. This can run twice.
UPDATE sekali_dead_letters SET redrives = redrives - spared, spared = 0 WHERE spared > 0;
