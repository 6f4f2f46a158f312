-- Counts of the last hour and day, and the shapes of the latest errors as JSON. Running instances add to a consumer's
-- row every 10 s, and delete rows that no instance has written for a day.
CREATE TABLE IF NOT EXISTS sekali_history (
    consumer VARCHAR(100) COLLATE "C" NOT NULL PRIMARY KEY,
    buckets  BYTEA,
    errors   TEXT        NOT NULL,
    seen     TIMESTAMPTZ NOT NULL
);

-- The processes of each service, with their stalls as JSON. Each writes its own row every 10 s.
CREATE TABLE IF NOT EXISTS sekali_instances (
    id      VARCHAR(64) COLLATE "C" NOT NULL PRIMARY KEY,
    service TEXT        NOT NULL,
    process TEXT        NOT NULL,
    ended   BOOLEAN     NOT NULL,
    stalls  TEXT        NOT NULL,
    seen    TIMESTAMPTZ NOT NULL
);
