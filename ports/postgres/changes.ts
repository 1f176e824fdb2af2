/** What shows that a client has written, or has begun to listen. */
import type { ChangeRules } from 'backtab/server';
import { inUserSession, type Login } from './protocol.ts';

/** Only a transaction that writes gets an ID. The second row is for a `LISTEN` that TLS hides. */
const LATEST = `SELECT max(last - back)
    FROM CAST(pg_snapshot_xmax(pg_current_snapshot())::text AS bigint) AS last, generate_series(1, 500) AS back
    WHERE pg_xact_status((last - back)::text::xid8) = 'committed';
  SELECT extract(epoch FROM max(query_start)) FROM pg_stat_get_activity(NULL) WHERE ssl AND query ~* '^ *listen '`;

/** The rules for a server that admits this login. */
export function changesOf(login: Login): ChangeRules {
  return {
    async count({ connect }) {
      let rows: string[] = [];
      await inUserSession(connect, login, async (query) => void (rows = await query(LATEST)));
      return rows.map(Number);
    },
    // No session can see what another one listens to. This finds the statement in a Query or Parse message.
    subscription: /(Q\0[^]{3}|P\0[^]{3}[^\0]*\0|[;\n]) *LISTEN\s+(\w+|"[^"\0]+")\s*[;\0]/i,
  };
}
