/** The `code` in the end of a node whose page was closed or navigated away. */
export const PAGE_LEFT = 'ERR_PAGE_LEFT';
