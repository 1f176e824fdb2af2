import { useBoard } from './useBoard.js';

export function App() {
  const { ideas, version, error, add, vote } = useBoard();
  return (
    <main>
      <h1>What should we build next?</h1>
      <p>
        This board's servers run in your browser.{' '}
        <a href="./" target="_blank">
          Open a second tab
        </a>
        , vote there, and then close this one.
      </p>
      <form action={(form) => add(form.get('title'))}>
        <input
          name="title"
          aria-label="Your idea"
          placeholder="Your idea"
          maxLength={80}
          pattern=".*\S.*"
          autoComplete="off"
          required
        />
        <button disabled={!ideas}>Add</button>
      </form>
      {error && <p role="alert">{error.message}</p>}
      {!ideas && !error && <p role="status">Starting PostgreSQL…</p>}
      <ol>
        {ideas?.map(({ id, title, votes }) => (
          <li key={id}>
            <button aria-label={`Vote for ${title}, which has ${votes}`} onClick={() => vote(id)}>
              {votes}
            </button>
            <span>{title}</span>
            <div className="bar" style={{ width: `${(100 * votes) / ideas[0].votes}%` }} />
          </li>
        ))}
      </ol>
      <footer>
        <b>React</b> → <b>C++ server</b> → <b>PostgreSQL {version}</b> → <b>IndexedDB</b>
      </footer>
    </main>
  );
}
