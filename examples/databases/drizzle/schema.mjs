import { sql } from 'drizzle-orm';
import { pgTable, serial, text, uniqueIndex, vector } from 'drizzle-orm/pg-core';

export const notes = pgTable(
  'notes',
  {
    id: serial().primaryKey(),
    title: text().notNull(),
    embedding: vector({ dimensions: 3 }),
  },
  (table) => [uniqueIndex('notes_title').on(sql`lower(${table.title})`)],
);
