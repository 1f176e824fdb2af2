CREATE TABLE "User" (id serial PRIMARY KEY, name text NOT NULL UNIQUE);
CREATE TABLE "Post" (id serial PRIMARY KEY, title text NOT NULL, "authorId" int NOT NULL REFERENCES "User");
