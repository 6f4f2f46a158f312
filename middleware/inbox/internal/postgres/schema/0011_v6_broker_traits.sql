-- How the consumer's transport behaves. The operators' tools read it, and go by the broker's name where it is NULL.
ALTER TABLE sekali_consumers ADD COLUMN broker_traits TEXT;
