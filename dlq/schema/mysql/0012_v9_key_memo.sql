-- The keys that the consumer's rule found in the body, so that a verdict need not read the body. It may be NULL or outdated.
ALTER TABLE sekali_dead_letters ADD COLUMN key_memo BLOB;
