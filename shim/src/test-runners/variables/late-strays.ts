/** The second check of the option `strict`. Set-up files run after the lease, so nothing replaces what they load. */
import { replacedIn } from '../guard/guard.ts';
import type { Lease } from '../protocol.ts';
import { canonicalHost } from '../socket-rules.ts';
import { familyOf, partsOf, type Parts } from './families.ts';
import { partOf, portIn, rivalsOf } from './rivals.ts';
import { describeSettings, settingsOf, type Setting } from './settings.ts';
import { asObject, describeStrays, leadsTo } from './strays.ts';
import { keptBy } from './variables.ts';

/**
 * @param earlier - Values that no set-up file has set, and that are accepted.
 * @throws Error if a variable in `env` points at another server of a strict server's kind
 */
export function refuseLateStrays(
  { targets, env: leased }: Pick<Lease, 'targets' | 'env'>,
  env: NodeJS.ProcessEnv,
  earlier: NodeJS.ProcessEnv = {},
): void {
  const intact = Object.fromEntries(
    Object.entries(leased).filter(([name, value]) => env[name] === value),
  );
  // The guard's other variables lead to its dead end.
  const guarded = replacedIn(env);
  const settings = settingsOf(env).filter(
    ({ name, value }) => value !== '' && (name in leased ? !(name in intact) : !(name in guarded)),
  );
  const kept = keptBy(targets);
  // A set-up file may derive an address of any form from ours.
  const isOurs = (setting: Setting): boolean =>
    targets
      .map(({ url }) => partsOf(url))
      .some(
        (ours) =>
          (ours.port !== '' && portIn(setting.value) === ours.port) ||
          leadsTo(ours, setting, settings, intact),
      );
  for (const target of targets) {
    const family = familyOf(target.env);
    if (target.strict !== true || family === undefined) continue;
    // A template shows that a variable is an address, whatever its name and value look like.
    const lostTemplates = settings.filter(
      ({ name, value }) =>
        /\{(url|host|port)\}/.test(String(target.variables?.[name])) &&
        canonicalHost(value) !== canonicalHost(leased[name] ?? ''),
    );
    const strays = [...new Set([...rivalsOf(target, settings), ...lostTemplates])].filter(
      (each) =>
        each.value !== earlier[each.name] &&
        !kept.includes(each.name) &&
        !isOurs(each) &&
        !sharesOurPort(partsOf(target.url), each, env, settings),
    );
    const overwritten = strays.filter(({ name }) => name in leased);
    if (overwritten.length > 0)
      throw new Error(
        `${target.name}: a set-up file has pointed ${describeSettings(overwritten)} at another server; leave that as backtab has set it, ` +
          `without a loader's override, or keep it with ${asObject(overwritten.map(({ name }) => [name, false]))}`,
      );
    if (strays.length > 0)
      throw new Error(
        describeStrays(
          target,
          family,
          strays,
          settings,
          [...Object.keys(intact), ...kept],
          asObject,
        ),
      );
  }
}

/**
 * Whether a setting is our host, and has no port of its own, so that its readers take ours from another variable.
 *
 * @param added - The settings that are not those of the lease.
 */
function sharesOurPort(
  ours: Parts,
  { name, value }: Setting,
  env: NodeJS.ProcessEnv,
  added: readonly Setting[],
): boolean {
  const found = partOf(name);
  if (found?.part !== 'host' || env[found.sibling('PORT')]) return false;
  if (canonicalHost(value) !== canonicalHost(ours.host)) return false;
  // Another spelling is no copy of ours, and its reader may not know `PGPORT`.
  return (value === ours.host ? settingsOf(env) : added).some(
    (each) => partOf(each.name)?.part === 'port' && each.value === ours.port,
  );
}
