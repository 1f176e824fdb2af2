/** Decides whether the option `variables` is ours. A package of 0.2.0 may have one of that name. */
import { isForeign } from '../common/package-name.ts';
import { hasOption, type ServerPackage } from '../stack/packages.ts';
import type { ServerPlan } from './configuration.ts';
import { readTemplates, type Templates } from './variables/variables.ts';

/** Reads the option before the package is known. For another's package, {@link withOwnVariables} reports a mistake. */
export function readVariables(name: string, raw: unknown): Templates | undefined {
  try {
    return readTemplates(raw, ['servers', name]);
  } catch (error) {
    if (isForeign(name)) return undefined;
    throw error;
  }
}

/** Leaves `variables` among a plan's options if the package has it, and otherwise reads it. */
export function withOwnVariables(
  plan: ServerPlan,
  module: ServerPackage,
  path: readonly string[] = ['servers', plan.name],
): ServerPlan {
  const { variables, ...options } = plan.options;
  if (variables === undefined) return plan;
  if (
    isForeign(plan.name) &&
    (hasOption(module, 'variables') ?? !readVariables(plan.name, variables))
  )
    return { ...plan, variables: undefined };
  return { ...plan, options, variables: readTemplates(variables, path) };
}
