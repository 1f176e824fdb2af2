/** A cluster file has a mistake, or names something that cannot be used. The message says where. */
export class ClusterError extends Error {
  /** The name of the class. */
  override readonly name = 'ClusterError';
}
