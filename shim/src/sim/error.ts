/** The simulation cannot run as it was described. The message names the cause and the remedy. */
export class SimulationError extends Error {
  /** Always `SimulationError`. */
  override readonly name = 'SimulationError';
}
