/** The pool has no terminal, so its warnings go to the next test file that gets an answer. */

const topics = new Set<string>();
const unsent: string[] = [];

/** Warns, unless the run has had a warning of this topic. */
export function notify(message: string, topic = message): void {
  if (!topics.has(topic)) unsent.push(message);
  topics.add(topic);
}

/** Whether looking for the cause of such a warning is still of use. */
export const isNews = (topic: string): boolean => !topics.has(topic);

/** Returns the warnings that no file has got. */
export const takeNotices = (): string[] => unsent.splice(0);

/** Records what server packages give to `console.warn`, until the result is called, which returns that. */
export function recordWarnings(): () => string[] {
  const [warn, warnings] = [console.warn, new Array<string>()];
  console.warn = (...args: unknown[]) => {
    warnings.push(args.join(' '));
    warn(...args);
  };
  return () => {
    console.warn = warn;
    return warnings;
  };
}
