CREATE TABLE IF NOT EXISTS visits(time TEXT);
INSERT INTO visits VALUES (datetime());
SELECT 'visits so far: ' || count(*) FROM visits;
