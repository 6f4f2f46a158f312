-- The claim of an operator's action, which makes it safe to submit twice. action_step tells its entries apart. Both are
-- NULL for a change without an ID.
ALTER TABLE sekali_actions ADD COLUMN action_id VARCHAR(64) COLLATE "C";
ALTER TABLE sekali_actions ADD COLUMN action_step VARCHAR(64) COLLATE "C";
CREATE UNIQUE INDEX IF NOT EXISTS sekali_actions_claim ON sekali_actions (action_id, action_step);
