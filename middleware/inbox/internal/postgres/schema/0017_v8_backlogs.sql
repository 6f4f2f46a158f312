-- When an instance of the consumer last worked, and the earlier times without one, as a JSON array.
ALTER TABLE sekali_consumers ADD COLUMN worked_at TIMESTAMPTZ;
ALTER TABLE sekali_consumers ADD COLUMN outages TEXT;
-- The queues and consumer groups that the consumer's Watermill handlers had at their last start, as a JSON array.
ALTER TABLE sekali_consumers ADD COLUMN sources TEXT;
