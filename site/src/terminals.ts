/** The terminals that the demo shares with `<backtab-prompt>`. */
import { loadTerminals } from '../../shim/src/tool.ts';

export const { describeExit, LineTerminal, ProgramTerminal } = await loadTerminals();
export type LineTerminal = InstanceType<typeof LineTerminal>;
export type ProgramTerminal = InstanceType<typeof ProgramTerminal>;
