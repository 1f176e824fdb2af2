// Definitions that replace those of the same name in every version of the crate libc.
// builder/rust/libc.ts applies them, and compares the result with the C headers.

pub type c_char = i8;
pub type time_t = i64;
pub type suseconds_t = i64;

// Programs construct it from these two fields, so its padding has no name.
pub struct timespec {
    pub tv_sec: i64,
    pub tv_nsec: i32,
}

pub struct shmid_ds {
    pub shm_perm: crate::ipc_perm,
    pub shm_segsz: usize,
    __kernel_times: [u32; 6],
    pub shm_cpid: i32,
    pub shm_lpid: i32,
    pub shm_nattch: u32,
    __reserved: [u32; 3],
    pub shm_atime: i64,
    pub shm_dtime: i64,
    pub shm_ctime: i64,
}

pub struct msqid_ds {
    pub msg_perm: crate::ipc_perm,
    __kernel_times: [u32; 6],
    pub __msg_cbytes: u32,
    pub msg_qnum: u32,
    pub msg_qbytes: u32,
    pub msg_lspid: i32,
    pub msg_lrpid: i32,
    __reserved: [u32; 2],
    pub msg_stime: i64,
    pub msg_rtime: i64,
    pub msg_ctime: i64,
}

pub struct ipc_perm {
    pub __key: i32,
    pub uid: u32,
    pub gid: u32,
    pub cuid: u32,
    pub cgid: u32,
    pub mode: u32,
    pub __seq: i32,
    __reserved: [u32; 2],
}

pub struct max_align_t {
    priv_: [u128; 2],
}

// With a time_t of 64 bits, it has no timeval.
pub struct input_event {
    pub input_event_sec: u32,
    pub input_event_usec: u32,
    pub type_: u16,
    pub code: u16,
    pub value: i32,
}
