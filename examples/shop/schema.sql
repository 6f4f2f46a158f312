-- For SQLite and PostgreSQL. Sekali creates its own tables.
CREATE TABLE IF NOT EXISTS orders (
    id       TEXT PRIMARY KEY,
    tenant   TEXT    NOT NULL,
    item     TEXT    NOT NULL,
    quantity INTEGER NOT NULL,
    cents    INTEGER NOT NULL,
    email    TEXT    NOT NULL,
    state    TEXT    NOT NULL
);

CREATE TABLE IF NOT EXISTS stock (
    tenant TEXT    NOT NULL,
    item   TEXT    NOT NULL,
    cents  INTEGER NOT NULL,
    n      INTEGER NOT NULL,
    PRIMARY KEY (tenant, item)
);

-- It has no unique key, so that a doubled reservation would show.
CREATE TABLE IF NOT EXISTS reservations (
    order_id TEXT    NOT NULL,
    quantity INTEGER NOT NULL
);

-- The fake provider declines more than 100,000 cents, and so the piano.
INSERT INTO stock VALUES ('acme', 'lamp', 1900, 5000), ('acme', 'piano', 900000, 1), ('globex', 'lamp', 2400, 5000)
ON CONFLICT DO NOTHING;
