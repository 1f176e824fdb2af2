CREATE TABLE ideas (
  id integer GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
  title text NOT NULL UNIQUE CHECK (length(title) BETWEEN 1 AND 80),
  votes integer NOT NULL DEFAULT 0
);

-- Each tab listens on this channel.
CREATE FUNCTION announce() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  NOTIFY ideas;
  RETURN NULL;
END $$;

CREATE TRIGGER announce AFTER INSERT OR UPDATE OR DELETE ON ideas EXECUTE FUNCTION announce();

INSERT INTO ideas (title, votes)
VALUES ('Full-text search', 12), ('Keyboard shortcuts', 7), ('Export to CSV', 3);
