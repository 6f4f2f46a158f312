-- What the relay of a Watermill application knows of its topics. id is a hash of the owner and the percent-encoded topic.
-- dropped counts events without a reader that newer ones have displaced, and allowed those that AllowUnroutable has dropped.
-- The row of the topic '' has the counts that are not kept by topic.
CREATE TABLE IF NOT EXISTS sekali_outbox_topics (
    id           BIGINT        PRIMARY KEY,
    topic        BLOB          NOT NULL,
    sekali_owner VARBINARY(64),
    routed_at    DATETIME(6),
    dropped      BIGINT        NOT NULL,
    allowed      BIGINT        NOT NULL
) ENGINE = InnoDB;
