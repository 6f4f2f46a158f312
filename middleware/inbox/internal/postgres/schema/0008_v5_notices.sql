-- Risks that the process has found in its service, such as a handler that can lose updates, as JSON.
ALTER TABLE sekali_instances ADD COLUMN notices TEXT;
