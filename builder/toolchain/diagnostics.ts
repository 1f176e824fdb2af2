/** Reads the messages of compilers. */

/** The line that says best why a command has failed. LLVM does not call an unknown option an error. */
export function causeIn(output: string): string | undefined {
  const lines = output.match(/\S.*/g) ?? [];
  return lines.find((line) => /error|unknown command line argument/i.test(line)) ?? lines[0];
}
