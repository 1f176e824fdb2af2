/** How `backtab with` tells the commands of backtab below it which servers their programs may reach. */
import { JsonValue, list, object, string } from '../../shim/src/nodejs/description.ts';
import { ToolError } from '../errors.ts';

const VARIABLE = 'BACKTAB_WITH';

const read = object({
  /** The servers' addresses with their ports. */
  connect: list(string),
  /** A gateway to them alone, which pages cannot use. */
  gateway: string,
  /** The names of the variables that describe them. */
  variables: list(string),
});

export type GivenServers = ReturnType<typeof read>;

export const givingServers = (servers: GivenServers): NodeJS.ProcessEnv => ({
  [VARIABLE]: JSON.stringify(servers),
});

/** @throws ToolError if somebody else has set the variable */
export function givenServers(env: NodeJS.ProcessEnv): GivenServers | undefined {
  const text = env[VARIABLE];
  try {
    return text ? read(new JsonValue(JSON.parse(text))) : undefined;
  } catch {
    throw new ToolError(`${VARIABLE} was not set by this version of "backtab with"; unset it`);
  }
}
