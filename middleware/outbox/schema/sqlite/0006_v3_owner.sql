-- The service that sends and cancels the row: Config.Owner, or NULL.
ALTER TABLE sekali_outbox ADD COLUMN sekali_owner TEXT;
ALTER TABLE sekali_outbox_later ADD COLUMN sekali_owner TEXT;
ALTER TABLE sekali_outbox_aside ADD COLUMN sekali_owner TEXT;
