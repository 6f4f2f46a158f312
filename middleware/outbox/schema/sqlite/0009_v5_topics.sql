-- What the relay of a Watermill application knows of its topics. id is a hash of the owner and the percent-encoded topic.
-- dropped counts events without a reader that newer ones have displaced, and allowed those that AllowUnroutable has dropped.
-- The row of the topic '' has the counts that are not kept by topic.
CREATE TABLE IF NOT EXISTS sekali_outbox_topics (
    id           INTEGER PRIMARY KEY,
    topic        TEXT    NOT NULL,
    sekali_owner TEXT,
    routed_at    INTEGER,
    dropped      INTEGER NOT NULL,
    allowed      INTEGER NOT NULL
);
