-- The horizon at the first registration. NULL if an older release has registered the consumer.
ALTER TABLE sekali_consumers ADD COLUMN first_horizon TIMESTAMPTZ;
