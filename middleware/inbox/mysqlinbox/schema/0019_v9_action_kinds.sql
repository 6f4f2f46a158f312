-- Starts, status and metrics read a few kinds of entries, while an operator's bulk action adds one for each message.
CREATE INDEX sekali_actions_kind ON sekali_actions (action, consumer);
