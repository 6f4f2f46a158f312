-- What the consumer's event IDs and call keys are derived from. NULL until a rename has involved its name.
ALTER TABLE sekali_consumers ADD COLUMN origin TEXT;
