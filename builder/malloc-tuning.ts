/**
 * The environment in which compilers take about a tenth less CPU time: glibc's malloc grows the heap in
 * huge pages, and caches more freed blocks. Other C libraries ignore it, and the user's own setting wins.
 */
export const mallocTuning = {
  GLIBC_TUNABLES:
    process.env['GLIBC_TUNABLES'] ??
    'glibc.malloc.hugetlb=1:glibc.malloc.top_pad=33554432:glibc.malloc.tcache_count=2000',
};
