#include "procfs/files.h"

#include "process/machine.h"

namespace kernel {
namespace {

constexpr char kStatus[] =
    "Name:\t$E\n$?Umask:\t$u\nState:\t$S\nTgid:\t$p\nNgid:\t0\nPid:\t$t\nPPid:\t$q\nTracerPid:\t0\n"
    "Uid:\t1000\t1000\t1000\t1000\nGid:\t1000\t1000\t1000\t1000\nFDSize:\t$f\nGroups:\t1000 \n"
    "NStgid:\t$p\nNSpid:\t$t\nNSpgid:\t$j\nNSsid:\t$J\n"
    "$?VmPeak:\t$K\n$?VmSize:\t$V\n$?VmHWM:\t$K\n$?VmRSS:\t$R\n$?VmData:\t$R\n$?VmSwap:\t0 kB\n"
    "Threads:\t$T\nSigPnd:\t$1\nShdPnd:\t$2\nSigBlk:\t$3\nSigIgn:\t$4\nSigCgt:\t$5\n"
    "CapEff:\t0000000000000000\nNoNewPrivs:\t$N\nCpus_allowed:\t$x\nCpus_allowed_list:\t$X\n";

constexpr GeneratedFile kFiles[] = {
    {"dev/fd", ">/proc/self/fd"},
    {"dev/stderr", ">/proc/self/fd/2"},
    {"dev/stdin", ">/proc/self/fd/0"},
    {"dev/stdout", ">/proc/self/fd/1"},
    {"dev/tty", nullptr},

    {"/.program/&", ""},

    {"/etc/group", "root:x:0:\nuser:x:1000:\nnobody:x:65534:\n"},
    {"/etc/hostname", "$h\n"},
    {"/etc/hosts", "127.0.0.1\tlocalhost\n::1\tlocalhost ip6-localhost ip6-loopback\n"},
    {"/etc/passwd",
     "root:x:0:0:root:/:/bin/sh\n"
     "user:x:1000:1000:user:/:/bin/sh\n"
     "nobody:x:65534:65534:nobody:/:/bin/false\n"},
    {"/etc/protocols", "ip 0 IP\nicmp 1 ICMP\ntcp 6 TCP\nudp 17 UDP\nipv6 41 IPv6\n"},
    {"/etc/resolv.conf", "nameserver 127.0.0.1\n"},
    {"/etc/services",
     "echo 7/tcp\necho 7/udp\nftp-data 20/tcp\nftp 21/tcp\nssh 22/tcp\ntelnet 23/tcp\n"
     "smtp 25/tcp mail\ndomain 53/tcp\ndomain 53/udp\ntftp 69/udp\nhttp 80/tcp www\n"
     "pop3 110/tcp\nntp 123/udp\nimap2 143/tcp imap\nsnmp 161/udp\nldap 389/tcp\n"
     "https 443/tcp\nhttps 443/udp\nsubmissions 465/tcp\nsyslog 514/udp\nsubmission 587/tcp\n"
     "ftps-data 989/tcp\nftps 990/tcp\nimaps 993/tcp\npop3s 995/tcp\nmysql 3306/tcp\n"
     "postgresql 5432/tcp\nredis 6379/tcp\nhttp-alt 8080/tcp\n"},

    {"/proc/#/cgroup", "0::/\n"},
    {"/proc/#/cmdline", "$?$a"},
    {"/proc/#/comm", "$n\n"},
    {"/proc/#/cwd", "=w"},
    {"/proc/#/environ", "$?$e"},
    {"/proc/#/exe", "=x"},
    {"/proc/#/fd/*", "=d"},
    {"/proc/#/limits", "$l"},
    {"/proc/#/maps", "$?$m"},
    {"/proc/#/mountinfo",
     "$d241 1 0:241 / /proc rw - proc proc rw\n240 1 0:240 / /dev/shm rw - tmpfs tmpfs rw\n"},
    {"/proc/#/mounts", "$Dproc /proc proc rw 0 0\ntmpfs /dev/shm tmpfs rw 0 0\n"},
    {"/proc/#/root", "=/"},
    {"/proc/#/smaps", "$?$M"},
    {"/proc/#/stat", "$t ($n) $s$z\n"},
    {"/proc/#/statm", "$v $r 0 0 0 $r 0\n"},
    {"/proc/#/status", kStatus},
    {"/proc/#/task/@/", ""},
    {"/proc/cpuinfo",
     "$[processor\t: $#\nmodel name\t: WebAssembly\nphysical id\t: 0\nsiblings\t: $P\n"
     "core id\t\t: $#\ncpu cores\t: $P\n\n$]"},
    {"/proc/loadavg", "$L $L $L $w\n"},
    {"/proc/meminfo",
     "MemTotal: $A\nMemFree: $F\nMemAvailable: $F\nBuffers: 0 kB\nCached: 0 kB\n"
     "SwapTotal: 0 kB\nSwapFree: 0 kB\n"},
    {"/proc/mounts", ">self/mounts"},
    {"/proc/self", ">$p"},
    {"/proc/stat", "cpu  $c 0 0 $y 0 0 0 0 0 0\n$[cpu$# $C 0 0 $i 0 0 0 0 0 0\n$]btime $B\n"},
    {"/proc/sys/fs/file-max", "1048576\n"},
    {"/proc/sys/fs/nr_open", "1048576\n"},
    {"/proc/sys/fs/pipe-max-size", "1048576\n"},
    {"/proc/sys/kernel/hostname", "$h\n"},
    {"/proc/sys/kernel/osrelease", KERNEL_RELEASE "\n"},
    {"/proc/sys/kernel/ostype", "Linux\n"},
    {"/proc/sys/kernel/pid_max", "4194304\n"},
    {"/proc/sys/kernel/random/boot_id", "$G\n"},
    {"/proc/sys/kernel/random/uuid", "$g\n"},
    {"/proc/sys/net/core/somaxconn", "4096\n"},
    {"/proc/sys/vm/overcommit_memory", "1\n"},
    {"/proc/thread-self", ">$p/task/$t"},
    {"/proc/uptime", "$U $I\n"},
    {"/proc/version", "Linux version " KERNEL_RELEASE " " KERNEL_VERSION "\n"},

    {"/sys/devices/system/cpu/%/online", "1\n"},
    {"/sys/devices/system/cpu/online", "$O\n"},
    {"/sys/devices/system/cpu/possible", "$O\n"},
    {"/sys/devices/system/cpu/present", "$O\n"},
};

}  // namespace

std::span<const GeneratedFile> GeneratedFiles() { return kFiles; }

}  // namespace kernel
