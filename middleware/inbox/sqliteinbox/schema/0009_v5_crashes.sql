-- A process has a row while it runs a message that may have crashed another process, so each death leaves one.
-- The subject is a hash of the message, or of a service whose broker does not flag redeliveries.
CREATE TABLE IF NOT EXISTS sekali_crashes (
    subject TEXT NOT NULL,
    owner   TEXT NOT NULL,
    alone   INTEGER NOT NULL,
    seen    INTEGER NOT NULL,
    PRIMARY KEY (subject, owner)
) WITHOUT ROWID;
