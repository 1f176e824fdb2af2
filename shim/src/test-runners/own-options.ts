/** Decides whether the options `variables`, `reuse` and `strict` are ours. A user's package may have such names. */
import { existsSync } from 'node:fs';
import { isForeign } from '../common/package-name.ts';
import { JsonValue } from '../json.ts';
import { hasOption, type ServerPackage } from '../stack/packages.ts';
import type { ServerPlan } from './configuration.ts';
import { readTemplates, type Templates } from './variables/variables.ts';

/** Reads the option before the package is known. For another's package, {@link withOwnOptions} reports a mistake. */
export function readVariables(name: string, raw: unknown): Templates | undefined {
  try {
    return readTemplates(raw, ['servers', name]);
  } catch (error) {
    if (isForeign(name)) return undefined;
    throw error;
  }
}

/** Leaves these options among a plan's if the package has them, and otherwise reads them. @throws TypeError */
export function withOwnOptions(
  plan: ServerPlan,
  module: ServerPackage,
  path: readonly string[] = ['servers', plan.name],
): ServerPlan {
  const isOurs = (key: string): boolean =>
    !isForeign(plan.name) || hasOption(module, key) === false;
  return withSwitches(withVariables(plan, module, path), path, isOurs);
}

/** Moves `reuse` and `strict` from a plan's options into the plan. @throws TypeError */
export function withSwitches(
  plan: ServerPlan,
  path: readonly string[],
  isOurs: (key: string) => boolean,
): ServerPlan {
  const options = { ...plan.options };
  const member = (key: string): JsonValue => new JsonValue(options[key], [...path, key]);
  const take = (key: 'reuse' | 'strict'): boolean | undefined => {
    const value = member(key);
    if (value.raw === undefined || !isOurs(key)) return plan[key];
    Reflect.deleteProperty(options, key);
    // A command line has them as text.
    if (value.raw === true || value.raw === 'true') return true;
    if (value.raw === false || value.raw === 'false') return false;
    throw value.wrong('true or false');
  };
  const [reuse, strict, { migrate, watch = [] }] = [take('reuse'), take('strict'), plan];
  if (reuse === true) {
    const missing = watch.find((each) => !existsSync(each));
    if (missing !== undefined)
      throw member('watch').error(`${missing} does not exist; check the path`);
    if (migrate !== undefined && watch.length === 0)
      throw member('reuse').error(
        'a change to the migrations would go unnoticed; name the files that migrate reads in the option watch',
      );
    if (options['disk'] !== undefined)
      throw member('reuse').error('a disk keeps its data by itself; leave out reuse or disk');
  }
  return { ...plan, options, reuse, strict };
}

/** Whether a server may have such an option. Only the pool knows that for another's package. */
export const mayHave = (plans: readonly ServerPlan[], key: 'reuse' | 'strict'): boolean =>
  plans.some((plan) => Boolean(plan[key] ?? plan.options[key]));

function withVariables(
  plan: ServerPlan,
  module: ServerPackage,
  path: readonly string[],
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
