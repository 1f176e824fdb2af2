/** Turns the time zone database into the rows that mariadb-tzinfo-to-sql would give, when the package is built. */

/**
 * Sets `@base`, above which the zones get their numbers. The low numbers stay free for users' scripts. It is NULL
 * if the user has replaced the three names of bootstrap.sql, or has added hundreds.
 */
const CHOOSE_BASE = `USE mysql;
SET @base = (SELECT IF(SUM(Time_zone_id = 1 AND Name IN ('UTC', 'Etc/UTC', 'GMT')) = 3 AND COUNT(*) < 500,
  (SELECT GREATEST(MAX(Time_zone_id), 1000000) FROM time_zone), NULL) FROM time_zone_name);
`;

/**
 * Statements for `--bootstrap` or `init_file` that add the zones. Existing names keep their meaning.
 *
 * @param files - The files of /usr/share/zoneinfo, by name.
 */
export function zoneTablesOf(files: ReadonlyMap<string, Buffer>): string {
  // The names of one zone share its rows.
  const zones = Map.groupBy(files, ([, file]) => file.toString('hex'));
  const statements = [CHOOSE_BASE];
  const names: string[] = [];
  const add = (sql: string): void => void statements.push(`IF @base >= 0 THEN ${sql}; END IF;\n`);
  const insert = (table: string, rows: readonly string[]): void => {
    if (rows.length === 0) return;
    const values = rows.map((row) => `(${row})`).join(',\n');
    add(`INSERT IGNORE ${table} VALUES ${values}`);
  };
  for (const [index, [hex, aliases]] of [...zones].entries()) {
    const id = `@base+${index + 1}`;
    const { transitions, types } = rowsOf(Buffer.from(hex, 'hex'));
    statements.push(`SET @id = ${id};\n`);
    insert('time_zone', ["@id,'N'"]);
    insert('time_zone_transition', transitions);
    insert('time_zone_transition_type', types);
    names.push(...aliases.map(([name]) => `'${name}',${id}`));
  }
  // After the rows and in one statement, so that a crash leaves no name with a part of its rows.
  insert('time_zone_name', names);
  // In bootstrap.sql, GMT has the abbreviation UTC.
  add("SELECT Time_zone_id INTO @id FROM time_zone_name WHERE Name = 'Etc/GMT'");
  add("REPLACE time_zone_name VALUES ('GMT', @id)");
  return statements.join('');
}

/** Reads the block of a TZif file (RFC 8536) with 32-bit times, which cover this server's `TIMESTAMP`. */
function rowsOf(file: Buffer): { transitions: string[]; types: string[] } {
  const [timeCount, typeCount] = [file.readUInt32BE(32), file.readUInt32BE(36)];
  const timesAt = 44;
  const indexesAt = timesAt + 4 * timeCount;
  const typesAt = indexesAt + timeCount;
  const namesAt = typesAt + 6 * typeCount;
  const transitions = Array.from(
    { length: timeCount },
    (_, index) =>
      `@id,${file.readInt32BE(timesAt + 4 * index)},${file.readUInt8(indexesAt + index)}`,
  );
  const types = Array.from({ length: typeCount }, (_, index) => {
    const at = typesAt + 6 * index;
    const nameAt = namesAt + file.readUInt8(at + 5);
    const name = file.toString('latin1', nameAt, file.indexOf(0, nameAt));
    if (name === '') throw new Error('tzdata has no 32-bit data; compile it with zic -b fat');
    return `@id,${index},${file.readInt32BE(at)},${file.readUInt8(at + 4)},'${name}'`;
  });
  return { transitions, types };
}
