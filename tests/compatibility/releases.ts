/** The commit of each release whose programs and surface are frozen. */
export const frozenReleases: Readonly<Record<string, string>> = {
  '0.2.0': '8d9be2d',
  '0.3.0': 'e8b1e9a',
  '0.4.0': '94ea105e',
  '0.5.0': '1b2bb3af',
};
