-- A process has a row while it runs a message that may have crashed another process, so each death leaves one.
-- The subject is a hash of the message, or of a service whose broker does not flag redeliveries.
CREATE TABLE IF NOT EXISTS sekali_crashes (
    subject VARBINARY(32) NOT NULL,
    owner   VARBINARY(64) NOT NULL,
    alone   BOOLEAN NOT NULL,
    seen    DATETIME(6) NOT NULL,
    PRIMARY KEY (subject, owner)
) ENGINE = InnoDB;
