-- Only in row 0: the services that have named an Environment, percent-encoded and separated by spaces, and its value.
ALTER TABLE sekali_outbox_relay ADD COLUMN environment_services TEXT;
ALTER TABLE sekali_outbox_relay ADD COLUMN environment TEXT;
