-- Messages that came before their turn. Copies have the same digest.
CREATE TABLE IF NOT EXISTS sekali_order_held (
    id          INTEGER PRIMARY KEY AUTOINCREMENT,
    consumer    TEXT NOT NULL,
    group_key   TEXT NOT NULL,
    number      BIGINT NOT NULL,
    digest      BLOB NOT NULL,
    message_key TEXT NOT NULL,
    message     BLOB NOT NULL,
    held_at     INTEGER NOT NULL,
    UNIQUE (consumer, group_key, number, digest)
);
CREATE INDEX IF NOT EXISTS sekali_order_held_key ON sekali_order_held (message_key);

-- All numbers of a group up to done are committed or skipped. The sweep leaves it alone until sweep_at.
CREATE TABLE IF NOT EXISTS sekali_order_groups (
    consumer  TEXT NOT NULL,
    group_key TEXT NOT NULL,
    done      BIGINT NOT NULL,
    sweep_at  INTEGER NOT NULL,
    PRIMARY KEY (consumer, group_key)
);
