/** The steps of steps.html: buttons that type their text into the terminal of a node. */
import type { PromptElement } from '../../../shim/src/prompt/index.ts';
import { byId } from '../part.ts';

const steps = byId('steps');
const buttons = [...steps.querySelectorAll('button')];

/** Shows the steps if they are those of this program. They are disabled until their nodes start. */
export function showSteps(program: string): void {
  steps.hidden = steps.dataset['for'] !== program;
  for (const button of buttons) button.disabled = true;
}

/** Enables the steps that type into this node. */
export function enableSteps(node: string, prompt: PromptElement): void {
  for (const button of buttons.filter(({ dataset }) => dataset['node'] === node)) {
    button.disabled = false;
    button.onclick = () => {
      prompt.enter(button.textContent.trim().replaceAll(/\s+/g, ' '));
      prompt.focus();
    };
  }
}
