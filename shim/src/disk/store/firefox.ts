/** Whether the storage is that of Firefox. A Chromium that gives itself that name is not. */
export function isFirefox(): boolean {
  if (typeof navigator === 'undefined') return false;
  return navigator.userAgent.includes('Firefox/') && !('userAgentData' in navigator);
}
