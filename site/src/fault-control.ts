/**
 * Calls `apply` whenever a box or a menu changes. The nodes take a moment to apply a fault, and longer
 * if they are busy. Until then the control does not show its new value: a box has a dash, and a menu says
 * "applying…". It stays enabled, so that it keeps the focus.
 */
export function applyOnChange(
  control: HTMLInputElement | HTMLSelectElement,
  apply: () => Promise<void>,
): void {
  let pending = 0;
  const show = (): void => {
    control.ariaBusy = String(pending > 0);
    if (control instanceof HTMLInputElement) {
      control.indeterminate = pending > 0;
      return;
    }
    for (const option of control.options) {
      if (pending > 0 && option.selected) option.label = 'applying…';
      else option.removeAttribute('label');
    }
  };
  control.onchange = async () => {
    pending++;
    show();
    await apply();
    pending--;
    show();
  };
}
