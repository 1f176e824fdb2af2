/** A cluster file has a mistake, or names something that cannot be used. The message says where. */
export class ClusterError extends Error {
  /** The name of the class. */
  override readonly name = 'ClusterError';
}

/** The message of anything thrown. */
export function messageOf(error: unknown): string {
  return memberOf(error, 'message') ?? String(error);
}

/** The errno name of an error, if it has one. */
export function codeOf(error: unknown): string | undefined {
  return memberOf(error, 'code');
}

/** Under a test runner, the errors of Node.js belong to another realm, so `instanceof` would fail. */
function memberOf(error: unknown, key: string): string | undefined {
  const member: unknown = typeof error === 'object' && error ? Reflect.get(error, key) : undefined;
  return typeof member === 'string' ? member : undefined;
}
