-- A hash of the decoded body and of the message type. Without it, only the fingerprint is compared.
ALTER TABLE sekali_calls ADD COLUMN content_print BLOB;
