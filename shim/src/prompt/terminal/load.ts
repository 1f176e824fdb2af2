/** Loads the terminals for the demo. A static import would make every user of tool.ts load xterm.js. */
export const loadTerminals = () => import('./program-terminal.ts');
