/** Finds the user's own servers, which tests must not reach however they have learned the address. */
import { authorityOf, canonicalHost, type OwnServer } from '../socket-rules.ts';
import { families, isNamedFor } from './families.ts';
import { describeSettings, type Setting } from './settings.ts';

type Address = Pick<OwnServer, 'host' | 'port' | 'authority'>;

/**
 * The servers of the settings that `variables` replace.
 *
 * @param keptNames - Those that the user has set to `false`.
 */
export function ownServersOf(
  settings: readonly Setting[],
  variables: NodeJS.ProcessEnv,
  keptNames: readonly string[],
): OwnServer[] {
  const isReplaced = ({ name }: Setting): boolean => variables[name] !== undefined;
  const kept = settings
    .filter((each) => !isReplaced(each))
    .flatMap(
      (each) =>
        addressInUrl(each) ??
        (keptNames.includes(each.name) ? addressInPair(each, settings) : undefined) ??
        [],
    );
  return settings.filter(isReplaced).flatMap((setting) => {
    const address = addressInUrl(setting) ?? addressInPair(setting, settings);
    if (address === undefined) return [];
    const isShared = kept.some(({ host, port }) => host === address.host && port === address.port);
    return [{ ...address, isShared, name: setting.name, source: describeSettings([setting]) }];
  });
}

function addressInUrl({ value }: Setting): Address | undefined {
  const [family, authority] = [families.find((each) => each.value.test(value)), authorityOf(value)];
  if (family === undefined || authority === undefined) return undefined;
  const [, host = '', port = family.defaultPort] = /^(.*?)(?::(\d+))?$/.exec(authority) ?? [];
  return { host: canonicalHost(host), port: Number(port), authority };
}

/** That of variables such as `PGHOST` and `PGPORT`, of which one may be missing. */
function addressInPair({ name, file }: Setting, settings: readonly Setting[]): Address | undefined {
  const prefix = /^(.+?)(HOST|(TCP_)?PORT)$/.exec(name)?.[1];
  const family = families.find((each) => isNamedFor(each, name));
  if (prefix === undefined || family === undefined) return undefined;
  const valueOf = (suffix: string): string | undefined => {
    const all = settings.filter((each) => each.name === prefix + suffix);
    return (all.find((each) => each.file === file) ?? all[0])?.value;
  };
  const port = Number(valueOf('PORT') ?? valueOf('TCP_PORT') ?? family.defaultPort);
  return { host: canonicalHost(valueOf('HOST') ?? 'localhost'), port };
}
