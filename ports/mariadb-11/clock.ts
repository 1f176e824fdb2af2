import type { ClockRules } from 'backtab/server';

/** How MariaDB follows `server.clock`. */
export const CLOCK: ClockRules = {
  // Later, `NOW()` of a 32-bit build stands still, and the server refuses to start.
  latestMs: Date.UTC(2038, 0, 19) - 1,
  timers: [
    // The queue of `max_statement_time` and of InnoDB's periodic tasks.
    'thr_timer_settime',
    'timer_handler',
    // InnoDB's pool adds no thread until some time after the last one.
    'tpool::thread_pool_generic::add_thread',
    // InnoDB's watchdog aborts the server when a wait for this latch seems long.
    'dict_sys_t::lock_wait',
    'srv_monitor_task',
  ],
};
