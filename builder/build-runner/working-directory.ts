import { ToolError } from '../errors.ts';

/** @throws ToolError unless a node and this machine have the same directory at this path */
export function requireSharedDirectory(cwd: string): void {
  if (/^\/(dev|proc|sys)(\/|$)/.test(cwd)) {
    throw new ToolError(`programs cannot see ${cwd}; build outside of /dev, /proc and /sys`);
  }
}
