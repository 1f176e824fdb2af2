import { useEffect, useState } from 'react';
import { request, startBackend } from './backend.js';

/** Runs the backend while the component is mounted, and follows the changes of all tabs. */
export function useBoard() {
  const [board, setBoard] = useState();
  const [error, setError] = useState();

  useEffect(() => {
    const controller = new AbortController();
    const { signal } = controller;
    const report = (reason) => signal.aborted || setError(reason);

    async function follow(db) {
      const { rows } = await db.query('SHOW server_version');
      const refresh = () =>
        request('GET', '/ideas').then(
          (ideas) => signal.aborted || setBoard({ ideas, version: rows[0].server_version }),
          // The servers' tab has closed. Unlike a vote, a read is safe to repeat.
          (reason) =>
            reason.code === 'ERR_OUTCOME_UNKNOWN' && !signal.aborted ? refresh() : report(reason),
        );
      await db.listen('ideas', refresh, { onReconnect: refresh });
      await refresh();
    }

    startBackend(signal).then(follow).catch(report);
    return () => {
      controller.abort();
      setBoard(undefined);
    };
  }, []);

  const post = (path, body) =>
    request('POST', path, body).then(() => setError(undefined), setError);
  return {
    ...board,
    error,
    add: (title) => post('/ideas', title),
    vote: (id) => post('/votes', `${id}`),
  };
}
