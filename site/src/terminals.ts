/** The terminals that the demo shares with `<backtab-prompt>`. */
import { loadTerminals } from '../../shim/src/tool.ts';

export const { describeExit, LineTerminal, ProgramTerminal } = await loadTerminals();
