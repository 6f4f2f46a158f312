CREATE TABLE IF NOT EXISTS sekali_dead_letters (
    id            INTEGER PRIMARY KEY AUTOINCREMENT,
    state         TEXT    NOT NULL CHECK (state IN ('waiting', 'sending', 'sent', 'resolved', 'parked', 'discarded')),
    identity      TEXT,
    queue         TEXT    NOT NULL,
    source        TEXT    NOT NULL,
    consumer_name TEXT    NOT NULL,
    message_key   TEXT    NOT NULL,
    no_key        TEXT    NOT NULL,
    fingerprint   BLOB,
    guessed       INTEGER NOT NULL,
    body_print    BLOB    NOT NULL,
    content       TEXT    NOT NULL,
    token         TEXT    NOT NULL,
    reason        TEXT    NOT NULL,
    error_text    TEXT    NOT NULL,
    kind          TEXT    NOT NULL,
    shape         TEXT    NOT NULL,
    attempts      INTEGER NOT NULL,
    first_failure INTEGER,
    died_at       INTEGER,
    claimed_at    INTEGER,
    collected_at  INTEGER NOT NULL DEFAULT (CAST(round(unixepoch('subsec') * 1000) AS INTEGER)),
    changed_at    INTEGER NOT NULL DEFAULT (CAST(round(unixepoch('subsec') * 1000) AS INTEGER)),
    seen          INTEGER NOT NULL DEFAULT 1,
    redrives      INTEGER NOT NULL DEFAULT 0,
    spared        INTEGER NOT NULL DEFAULT 0,
    run_id        TEXT    NOT NULL DEFAULT '',
    send_n        INTEGER NOT NULL DEFAULT 0,
    sent_key      TEXT    NOT NULL DEFAULT '',
    once          INTEGER NOT NULL DEFAULT 0,
    copy_of       INTEGER NOT NULL DEFAULT 0,
    merged_into   INTEGER NOT NULL DEFAULT 0,
    size          INTEGER NOT NULL,
    amqp          INTEGER NOT NULL,
    envelope      BLOB    NOT NULL,
    body          BLOB    NOT NULL
);
CREATE UNIQUE INDEX IF NOT EXISTS sekali_dead_letters_identity ON sekali_dead_letters (identity);
CREATE INDEX IF NOT EXISTS sekali_dead_letters_state ON sekali_dead_letters (state, id);
CREATE INDEX IF NOT EXISTS sekali_dead_letters_queue ON sekali_dead_letters (queue, state, id);
CREATE INDEX IF NOT EXISTS sekali_dead_letters_kind ON sekali_dead_letters (kind, id);
CREATE INDEX IF NOT EXISTS sekali_dead_letters_claim ON sekali_dead_letters (consumer_name, message_key);
CREATE INDEX IF NOT EXISTS sekali_dead_letters_content ON sekali_dead_letters (content);
CREATE INDEX IF NOT EXISTS sekali_dead_letters_run ON sekali_dead_letters (run_id, state, id);
CREATE TABLE IF NOT EXISTS sekali_dead_letter_events (
    id        INTEGER PRIMARY KEY AUTOINCREMENT,
    letter_id INTEGER NOT NULL,
    at        INTEGER NOT NULL DEFAULT (CAST(round(unixepoch('subsec') * 1000) AS INTEGER)),
    what      TEXT    NOT NULL,
    state     TEXT    NOT NULL,
    run_id    TEXT    NOT NULL,
    n         INTEGER NOT NULL,
    who       TEXT    NOT NULL,
    why       TEXT    NOT NULL,
    note      TEXT    NOT NULL
);
CREATE INDEX IF NOT EXISTS sekali_dead_letter_events_letter ON sekali_dead_letter_events (letter_id, id);
CREATE TABLE IF NOT EXISTS sekali_runs (
    id         TEXT    NOT NULL PRIMARY KEY,
    state      TEXT    NOT NULL CHECK (state IN ('running', 'paused', 'done', 'cancelled')),
    reason     TEXT    NOT NULL,
    who        TEXT    NOT NULL,
    why        TEXT    NOT NULL,
    config     TEXT    NOT NULL,
    counts     TEXT    NOT NULL,
    queues     TEXT    NOT NULL,
    bound      INTEGER NOT NULL,
    last_id    INTEGER NOT NULL,
    begun_at   INTEGER NOT NULL DEFAULT (CAST(round(unixepoch('subsec') * 1000) AS INTEGER)),
    changed_at INTEGER NOT NULL DEFAULT (CAST(round(unixepoch('subsec') * 1000) AS INTEGER))
);
CREATE TABLE IF NOT EXISTS sekali_run_leases (
    queue  TEXT    NOT NULL PRIMARY KEY,
    run_id TEXT    NOT NULL,
    owner  TEXT    NOT NULL,
    until  INTEGER NOT NULL
);
