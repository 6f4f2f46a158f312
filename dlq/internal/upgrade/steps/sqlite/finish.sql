CREATE TABLE sekali_upgrade AS SELECT id, state, details, begun_at, changed_at FROM sekali_runs;
DROP TABLE sekali_runs;
-- include schema/sqlite/0003_sekali_runs.sql
INSERT INTO sekali_runs SELECT * FROM sekali_upgrade;
DROP TABLE sekali_upgrade;
