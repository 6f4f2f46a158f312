-- When an operator retired the consumer. A later heartbeat in sekali_processes ends the retirement.
ALTER TABLE sekali_consumers ADD COLUMN retired_at TIMESTAMPTZ;
