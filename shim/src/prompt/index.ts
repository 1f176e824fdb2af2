/**
 * Defines the element `<backtab-prompt>`, a terminal for a server package or a program. Importing it on a server
 * does nothing.
 *
 * @packageDocumentation
 */
import { PromptElement } from './element.ts';

export { PromptElement, type PromptState } from './element.ts';
export { registerServer } from './settings.ts';

declare global {
  interface HTMLElementTagNameMap {
    'backtab-prompt': PromptElement;
  }
}

// A page may have the script twice.
if ('customElements' in globalThis && customElements.get('backtab-prompt') === undefined)
  customElements.define('backtab-prompt', PromptElement);
