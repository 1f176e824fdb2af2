/**
 * Runs a program that the user drops on the page, with a terminal, a disk, a network and, if it serves
 * HTTP, a site.
 */
import { browserProblem } from '../../../shim/src/index.ts';
import { part } from '../part.ts';
import { ProgramForm, type ChosenProgram } from './program-form.ts';
import { report, Workbench } from './workbench.ts';

/** The network of people's own programs. */
const NETWORK = 'run';

const workbench = new Workbench();
const form = part(document.body, '#program', HTMLElement);

async function runChosen({ name, ...chosen }: ChosenProgram): Promise<void> {
  await workbench.show(NETWORK, name);
  workbench.site.follow(NETWORK);
  workbench.start(name, { ...chosen, argv0: name, name, disk: name, network: NETWORK }).focus();
}

const problem = browserProblem();
if (problem !== undefined) {
  report(problem);
  form.hidden = true;
} else {
  new ProgramForm(form, (chosen) => void runChosen(chosen).catch(report), report);
}
