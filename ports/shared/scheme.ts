import { read, type Reader } from 'backtab/server';

/** The reader of the option `scheme`. SQLAlchemy has drivers with an underscore. */
export function readScheme(example: string): Reader<string | undefined> {
  const isScheme = (text: string): boolean => /^[a-z][\w+.-]*$/i.test(text);
  return read.optional(read.stringOf(`a scheme such as ${example}, without "://"`, isScheme));
}
