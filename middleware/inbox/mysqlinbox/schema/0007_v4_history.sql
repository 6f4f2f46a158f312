-- Counts of the last hour and day, and the shapes of the latest errors as JSON. Running instances add to a consumer's
-- row every 10 s, and delete rows that no instance has written for a day.
CREATE TABLE IF NOT EXISTS sekali_history (
    consumer VARBINARY(100) NOT NULL PRIMARY KEY,
    buckets  BLOB,
    errors   TEXT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
    seen     DATETIME(6)    NOT NULL
) ENGINE = InnoDB;

-- The processes of each service, with their stalls as JSON. Each writes its own row every 10 s.
CREATE TABLE IF NOT EXISTS sekali_instances (
    id      VARBINARY(64) NOT NULL PRIMARY KEY,
    service TEXT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
    process TEXT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
    ended   BOOLEAN       NOT NULL,
    stalls  MEDIUMTEXT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
    seen    DATETIME(6)   NOT NULL
) ENGINE = InnoDB;
