CREATE EXTENSION citext;
CREATE TABLE prices (product citext PRIMARY KEY, cents int NOT NULL);
INSERT INTO prices VALUES ('Éclair', 350);
