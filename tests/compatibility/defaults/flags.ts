/** What each command gets for a flag or an argument that is left out. */
import { commands } from '../commands.ts';
import { fact } from './fact.ts';

/** Values that leave out each optional part. */
const shortest: Readonly<Record<string, string>> = {
  ...{ '--publish': '1:2', '--listen': '1', '--forward': '1:node:2', '--expose': '1' },
  ...{ '--mount': '/a=disk', '--bind': '/a=/', '--delay': 'a,b,1' },
};

for (const [path, command] of commands) {
  // cast: commander gives a flag such as --no-reload its default only when it begins to parse.
  (command as unknown as { _prepareForParse(): void })._prepareForParse();
  for (const option of command.options) {
    const value: unknown = command.getOptionValue(option.attributeName());
    const isUnset = value === false || (Array.isArray(value) && value.length === 0);
    fact(`the flag ${path} ${option.long ?? option.flags}`, isUnset ? undefined : value);
    const sample = shortest[option.long ?? ''];
    if (sample !== undefined && !option.hidden)
      fact(`the parts of ${path} ${option.long} ${sample}`, option.parseArg?.(sample, []));
    if (option.optional && !option.required)
      fact(`the value of ${path} ${option.long}`, option.presetArg);
  }
  for (const [index, argument] of command.registeredArguments.entries())
    fact(`argument ${index + 1} of ${path}`, argument.defaultValue);
}
