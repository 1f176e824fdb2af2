// The processors of a new thread, in the two words of pthread_attr_t that musl does not use.
#ifndef BACKTAB_LIBC_THREAD_AFFINITY_H_
#define BACKTAB_LIBC_THREAD_AFFINITY_H_

struct Affinity {
  int words[2];
};

#define AFFINITY_IN(attributes) (*(struct Affinity *)&(attributes).__u.__i[7])

static inline int IsInherited(const struct Affinity *set) {
  return (set->words[0] | set->words[1]) == 0;
}

// Exchanges the set with the calling thread's, and returns an errno. Only programs that set such an
// attribute link it.
__attribute__((__weak__)) int __swap_affinity(struct Affinity *set);

#endif  // BACKTAB_LIBC_THREAD_AFFINITY_H_
