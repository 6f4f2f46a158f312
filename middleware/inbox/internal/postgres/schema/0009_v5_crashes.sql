-- A process has a row while it runs a message that may have crashed another process, so each death leaves one.
-- The subject is a hash of the message, or of a service whose broker does not flag redeliveries.
CREATE TABLE IF NOT EXISTS sekali_crashes (
    subject VARCHAR(32) COLLATE "C" NOT NULL,
    owner   VARCHAR(64) COLLATE "C" NOT NULL,
    alone   BOOLEAN NOT NULL,
    seen    TIMESTAMPTZ NOT NULL,
    PRIMARY KEY (subject, owner)
);
