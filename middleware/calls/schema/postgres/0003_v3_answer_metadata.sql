-- The metadata of an answer that an operator gave, as a JSON object.
ALTER TABLE sekali_calls ADD COLUMN answer_metadata BYTEA;
